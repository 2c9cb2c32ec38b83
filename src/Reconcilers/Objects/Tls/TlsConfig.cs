namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The TLS part of the configuration, in its own file: <c>tls.conf</c> in the ConfigMap. Servers start from it, the
/// pods' scripts read it, and it shows the operator how to connect to the servers.
/// </summary>
/// <param name="Settings">Null if servers start without TLS.</param>
/// <param name="Since">When the file was last changed. Kubelets need a while to update it in the pods.</param>
public sealed record TlsConfig(TlsSettings? Settings, DateTimeOffset Since)
{
    public const string Key = "tls.conf";

    const string SincePrefix = "# Written by Slotwise. Since ";
    const string PlainUntilPrefix = "# In the clear until ";
    const string InternalLine = "# Only between servers. The pods' scripts ignore directives in upper case.";
    const string ClientsUntilPrefix = "# For clients until ";
    const string UnsupportedPrefix = "# No TLS in image ";

    /// <summary>
    /// When TLS was enabled on a running cluster, whose servers may need plaintext for a while longer; null if TLS is
    /// off, or was on from the beginning.
    /// </summary>
    public DateTimeOffset? PlainUntil { get; init; }

    /// <summary>
    /// Whether only servers use TLS, for <c>spec.secureBus</c>. Clients, workers, the pods' scripts and the operator
    /// then connect in plaintext.
    /// </summary>
    public bool IsInternal { get; init; }

    /// <summary>When TLS became internal, while clients and scripts may still be using it; otherwise null.</summary>
    public DateTimeOffset? ClientsUntil { get; init; }

    /// <summary>The TLS mode of the links between servers, if there are <see cref="Settings"/>.</summary>
    public LinkEncryption Links { get => Settings is null ? LinkEncryption.Plain : field; init; } =
        LinkEncryption.Encrypted;

    /// <summary>The image for which <c>spec.secureBus</c> is left out; null for none.</summary>
    public ImageWithoutTls? Unsupported { get; init; }

    /// <summary>The settings with which clients are served; null if they connect in plaintext.</summary>
    public TlsSettings? ClientSettings => IsInternal ? null : Settings;

    /// <summary>Parses tls.conf from the ConfigMap; null if the file is missing or unreadable.</summary>
    public static TlsConfig? Of(V1ConfigMap? map)
    {
        var lines = map?.Data?.GetValueOrDefault(Key)?.Split('\n') ?? [];
        if (ReadTime(lines, SincePrefix) is not { } since)
        {
            return null;
        }

        var directives = new SortedDictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var words in lines.Select(line => line.Split(' ', 2)).Where(words => words.Length == 2))
        {
            directives[words[0]] = words[1];
        }

        var settings = TlsSettings.Read(directives);
        return new TlsConfig(settings, since)
        {
            PlainUntil = ReadTime(lines, PlainUntilPrefix),
            IsInternal = lines.Contains(InternalLine),
            ClientsUntil = ReadTime(lines, ClientsUntilPrefix),
            Links = settings is null ? LinkEncryption.Encrypted : LinkEncryption.Of(directives),
            Unsupported = ReadLine(lines, UnsupportedPrefix) is { } image ? ImageWithoutTls.Parse(image) : null,
        };
    }

    /// <summary>Whether clients and scripts may still use the TLS port, although TLS has become internal.</summary>
    public bool HadClientsRecently(DateTimeOffset now) => ClientsUntil + ConfigMaps.MaxFileSyncDelay > now;

    /// <summary>Formats tls.conf: the operator's records as comments, then the servers' TLS directives.</summary>
    /// <remarks>
    /// The scripts use TLS if they find its directives in lower case, while servers ignore case. So an internal file
    /// has them in upper case, which keeps the scripts on the plaintext port.
    /// </remarks>
    public override string ToString() => string.Concat(
    [
        $"{SincePrefix}{Since.UtcDateTime:s}Z\n",
        PlainUntil is { } until ? $"{PlainUntilPrefix}{until.UtcDateTime:s}Z\n" : "",
        IsInternal ? $"{InternalLine}\n" : "",
        ClientsUntil is { } last ? $"{ClientsUntilPrefix}{last.UtcDateTime:s}Z\n" : "",
        Unsupported is null ? "" : $"{UnsupportedPrefix}{Unsupported}\n",
        .. from directive in Settings?.Directives ?? []
           select $"{(IsInternal ? directive.Key.ToUpperInvariant() : directive.Key)} {directive.Value}\n",
        .. from directive in Settings is null ? [] : Links.Directives
           select $"{directive.Key} {directive.Value}\n",
    ]);

    static string? ReadLine(string[] lines, string start) =>
        Array.Find(lines, line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..];

    static DateTimeOffset? ReadTime(string[] lines, string start) =>
        DateTimeOffset.TryParse(ReadLine(lines, start), CultureInfo.InvariantCulture, out var time) ? time : null;
}

/// <summary>A server's settings for incoming TLS connections.</summary>
/// <param name="Certificate">The ID of the server's <see cref="ServerCertificate"/>.</param>
/// <param name="Authorities">
/// The IDs of the certificates whose CAs the server trusts, joined by hyphens. There are two during a CA rotation.
/// </param>
/// <param name="ClientCertificates">Whether clients must present a certificate.</param>
public sealed record TlsSettings(string Certificate, string Authorities, ClientCertificates ClientCertificates)
{
    const string CertificateFile = "tls-cert-file";
    const string AuthoritiesFile = "tls-ca-cert-file";
    const string AuthClients = "tls-auth-clients";
    const string Port = "tls-port";
    const string FilePrefix = $"{RedisConfig.CredentialsDirectory}/{TlsFiles.Prefix}";

    static readonly string PortText = ClusterPorts.Tls.ToString(CultureInfo.InvariantCulture);

    /// <summary>The TLS directives to query with CONFIG GET.</summary>
    public static IReadOnlyList<string> DirectiveNames { get; } =
        [CertificateFile, AuthoritiesFile, AuthClients, Port, LinkEncryption.Bus, LinkEncryption.AnnouncedPort, "port"];

    /// <summary>The directives that close the TLS port.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> DisabledDirectives { get; } =
        [new(Port, "0"), new(LinkEncryption.AnnouncedPort, "0")];

    /// <summary>The IDs of the certificate that a server presents, and of those whose CAs it trusts.</summary>
    public IEnumerable<string> Ids => Authorities.Split('-').Union([Certificate]);

    /// <summary>
    /// These TLS settings as Redis directives. Each server can get them independently of other servers.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> Directives =>
    [
        new(CertificateFile, $"{FilePrefix}{Certificate}.crt"),
        new("tls-key-file", $"{FilePrefix}{Certificate}.key"),
        new(AuthoritiesFile, $"{FilePrefix}{Authorities}.ca"),
        new(AuthClients, ClientCertificates switch
        {
            ClientCertificates.Required => "yes",
            ClientCertificates.Optional => "optional",
            _ => "no",
        }),
        new(Port, PortText),
    ];

    /// <summary>Reads the settings from a server's or a file's directives; null if the TLS port is closed.</summary>
    public static TlsSettings? Read(IReadOnlyDictionary<string, string> directives) =>
        directives.GetValueOrDefault(Port) == PortText
            ? new TlsSettings(
                IdOf(directives.GetValueOrDefault(CertificateFile)),
                IdOf(directives.GetValueOrDefault(AuthoritiesFile)),
                directives.GetValueOrDefault(AuthClients) switch
                {
                    "yes" => ClientCertificates.Required,
                    "optional" => ClientCertificates.Optional,
                    _ => ClientCertificates.None,
                })
            : null;

    /// <summary>Whether a server knows the TLS directives. Redis 7.0 does only if it was built with TLS.</summary>
    public static bool IsSupportedBy(IReadOnlyDictionary<string, string> directives) => directives.ContainsKey(Port);

    static string IdOf(string? file) => file?.StartsWith(FilePrefix, StringComparison.Ordinal) == true
        ? file[FilePrefix.Length..^Path.GetExtension(file).Length]
        : "";
}

/// <summary>
/// Whether servers encrypt the bus and replication. Two servers cannot gossip if only one encrypts the bus.
/// </summary>
/// <remarks>
/// With <c>tls-cluster</c>, a server announces its TLS port first and its plaintext port second, and reads others'
/// announcements in the same way. If the first port differed while only some servers are switched, clients would be
/// redirected to a port with the wrong protocol, and would hang. So <see cref="BusOnly"/> has both ports equal. A
/// running server announces its ports only if both are set (Redis 7.0 to Valkey 9).
/// </remarks>
/// <param name="Name">A description that completes "the links are".</param>
/// <param name="Directives">The directives that put a server in this mode.</param>
public sealed record LinkEncryption(string Name, IReadOnlyList<KeyValuePair<string, string>> Directives)
{
    internal const string Bus = "tls-cluster";
    internal const string AnnouncedPort = "cluster-announce-tls-port";

    public static readonly LinkEncryption Plain = New("in the clear", "no", "no", 0);

    /// <summary>
    /// The mode of <c>spec.secureBus</c>, and the midpoint of a TLS switch. The cluster bus and MIGRATE use TLS, but
    /// replication does not, and clients see no change.
    /// </summary>
    public static readonly LinkEncryption BusOnly = New("encrypted only on the bus", "yes", "no", ClusterPorts.Data);

    public static readonly LinkEncryption Encrypted = New("encrypted", "yes", "yes", ClusterPorts.Tls);

    /// <summary>
    /// A setting that keeps a server from announcing the TLS port that it opens. Since Redis 7.2, a replica picks its
    /// master's port only when the announcement changes, so one that learned the port too early would stay unencrypted.
    /// </summary>
    public static KeyValuePair<string, string> HideTlsPort => new(AnnouncedPort, Text(ClusterPorts.Data));

    /// <summary>Returns the encryption mode of a server with these directives.</summary>
    public static LinkEncryption Of(IReadOnlyDictionary<string, string> directives) =>
        directives.GetValueOrDefault(Bus) != "yes" ? Plain
        : directives.GetValueOrDefault(AnnouncedPort) == Text(ClusterPorts.Tls) ? Encrypted
        : BusOnly;

    public override string ToString() => Name;

    static LinkEncryption New(string name, string bus, string replication, int port) => new(name,
    [
        new(Bus, bus),
        new("tls-replication", replication),
        new(AnnouncedPort, Text(port)),
        new("cluster-announce-port", Text(port == 0 ? 0 : ClusterPorts.Data)),
    ]);

    static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}
