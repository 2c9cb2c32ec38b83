using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The gateway's configuration, stored as one file in the Secret NAME-gateway. It has no pod addresses: the gateway
/// queries the servers for those, so it keeps up while no operator runs. During an upgrade the previous release's
/// gateway reads this file, so fields may only be added.
/// </summary>
/// <param name="Password">The password of <see cref="User"/>.</param>
/// <param name="Routes">One route for clients' first connections, and one for each pod.</param>
/// <param name="Tls">Null without TLS. Otherwise the gateway always connects to the servers with TLS.</param>
/// <param name="RequiresLogin">Whether servers require a password, so clients without one can be dropped.</param>
public sealed record GatewaySettings(
    string Namespace,
    string Cluster,
    string ClusterUid,
    string Password,
    IReadOnlyList<GatewayRoute> Routes,
    GatewayTls? Tls = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool RequiresLogin = false)
{
    public const string Key = "gateway.json";
    public const string Directory = "/etc/slotwise/gateway";

    /// <summary>The gateway's own user on the servers. It may send PING and CLUSTER NODES.</summary>
    public const string User = "slotwise-gateway";

    /// <summary>Where the gateway answers /healthz and /readyz.</summary>
    public const int HealthPort = 8081;

    /// <summary>
    /// A plaintext probe that the gateway answers itself with <see cref="ProbeReplyOf"/>, instead of proxying the
    /// connection. The operator uses it to learn where an address leads without sending a password there.
    /// </summary>
    public const string ProbeRequest = "SLOTWISE ROUTE\r\n";

    const int HashLength = 16;

    /// <summary>Parses the settings file; null if it is invalid.</summary>
    public static GatewaySettings? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, GatewayJson.Default.GatewaySettings);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns a hash that identifies the file's content without revealing it.</summary>
    public static string StampOf(ReadOnlySpan<byte> json) =>
        Convert.ToHexStringLower(SHA256.HashData(json))[..HashLength];

    /// <summary>Returns a hash that identifies a route across all clusters without revealing any name.</summary>
    public string RouteIdOf(GatewayRoute route) => StampOf(Encoding.UTF8.GetBytes($"{ClusterUid}/{route.Pod}"));

    /// <summary>
    /// Returns the gateway proxy's reply to the operator's <see cref="ProbeRequest"/>: the ID of the route that the
    /// probe reached, and <c>stamp</c>, the hash of the settings that the gateway has loaded.
    /// </summary>
    public string ProbeReplyOf(GatewayRoute route, string stamp) => $"+slotwise {RouteIdOf(route)} {stamp}\r\n";

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, GatewayJson.Default.GatewaySettings);

    /// <summary>Omits the password and the private key, as plans are displayed and logged.</summary>
    public override string ToString() => $"{Routes.Count} routes to {Namespace}/{Cluster}";
}

/// <summary>One route from outside Kubernetes, through the gateway, to a server.</summary>
/// <param name="ListenPort">The gateway port for this route, with and without TLS.</param>
/// <param name="Pod">The target pod; null for any live server.</param>
/// <param name="Host">The hostname or address announced to clients; null while the Service has none.</param>
/// <param name="Port">The port announced to clients.</param>
public sealed record GatewayRoute(int ListenPort, string? Pod = null, string? Host = null, int Port = 0);

/// <summary>
/// The servers' certificate, which the gateway presents to clients and to servers. All texts are PEM.
/// </summary>
/// <param name="Certificate">The certificate with its chain.</param>
/// <param name="Authorities">The CA certificates for the servers' and the clients' certificates.</param>
/// <param name="Mode">Whether clients may also connect without TLS.</param>
/// <param name="ClientCertificates">Whether clients must present a certificate.</param>
public sealed record GatewayTls(
    string Certificate, string Key, string Authorities, TlsMode Mode, ClientCertificates ClientCertificates)
{
    /// <summary>Omits the PEM texts, as one of them is a private key.</summary>
    public override string ToString() => $"TLS is {Mode}";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(GatewaySettings))]
sealed partial class GatewayJson : JsonSerializerContext;
