using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Trials;

namespace Slotwise.Reconcilers.Encryption;

/// <summary>
/// The encryption that servers should have and that they have, and what the ConfigMap and the Secret should say about
/// it. Nothing here decides anything.
/// </summary>
/// <remarks>
/// A certificate with a new root is taken up in three rounds, so that two servers never distrust each other. All trust
/// both roots. Then all show the new certificate. They forget the old root when no pod has the former file any more.
/// </remarks>
public sealed class TlsState
{
    readonly ClusterView _view;
    readonly TlsFiles _files;

    /// <summary>What the servers that answer offer by TLS.</summary>
    readonly List<TlsSettings> _offered;

    TlsState(ClusterView view)
    {
        _view = view;
        _files = Stored = TlsFiles.Of(view.Observation.CredentialsSecret);
        _offered = [.. view.Members.Select(SettingsOf).OfType<TlsSettings>()];
        Config = TlsConfig.Of(ConfigState.Of(view).Map);

        if (GivenCertificate.Of(view) is { } given)
        {
            (Certificate, Problem) = (given.Problem is null ? given.Certificate : null, given.Problem);
            _files = Certificate is null ? Stored : Stored.With(Certificate);
        }

        if ((IsWanted || StartsEncrypted) && _files.Newest is { } id)
        {
            var clients = view.Spec.Tls?.ClientCertificates ?? Config?.Settings?.ClientCertificates ?? default;
            Newest = SettingsFor(id, clients);
            Goal = !NewCertificate.HasFailed(view, Newest) ? Newest
                : Config?.Settings is { } good ? SettingsFor(good.Certificate, good.ClientCertificates)
                : null;
        }
    }

    /// <summary>What servers start with; null where the ConfigMap says nothing about TLS.</summary>
    public TlsConfig? Config { get; }

    /// <summary>The certificates in the Secret with the credentials.</summary>
    public TlsFiles Stored { get; }

    /// <summary>The certificate in the user's Secret; null while there is none that servers can use.</summary>
    public ServerCertificate? Certificate { get; }

    /// <summary>Why there is no such certificate.</summary>
    public Refusal? Problem { get; }

    /// <summary>
    /// What the spec asks servers to offer; null while there is no certificate. If the user's Secret is bad or gone, it
    /// has the last good one: a change that has begun is finished, and a server that restarts is taken back in.
    /// </summary>
    public TlsSettings? Newest { get; }

    /// <summary>What all servers should offer: <see cref="Newest"/>, unless that has failed its trial.</summary>
    public TlsSettings? Goal { get; }

    /// <summary>Whether servers should encrypt. They have to until the last that has only TLS is replaced.</summary>
    public bool IsWanted => _view.Spec.Tls is not null || _view.Members.Any(HasOnlyTls);

    /// <summary>Whether servers depend on a certificate that has ended: none that starts can join the others.</summary>
    public bool HasExpired => Certificate is null
        && (IsWanted || _view.Members.Count == 0)
        && Goal is { } goal
        && !_files.IsValid(goal.Certificate, _view.Observation.At);

    /// <summary>
    /// Whether the renewal is overdue, and servers will refuse the operator once the certificate has ended.
    /// </summary>
    public bool WillLockOut =>
        _view.Spec.Tls is { Mode: TlsMode.Required, ClientCertificates: ClientCertificates.Required }
        && Goal is { } goal
        && _files.IsValid(goal.Certificate, _view.Observation.At)
        && !_files.IsValid(goal.Certificate, _view.Observation.At + OverdueWithin);

    /// <summary>A tenth of the certificate's life, and at most a day. cert-manager renews with a third left.</summary>
    TimeSpan OverdueWithin =>
        TimeSpan.FromDays(Math.Min(1, (Certificate?.Until - Certificate?.From)?.TotalDays / 10 ?? 1));

    public bool StartsEncrypted => Config?.Settings is not null;

    /// <summary>Whether a pod may still have the file before this one.</summary>
    public bool HasJustChanged => Config?.Since + ConfigMaps.FilesAreUpdatedWithin > _view.Observation.At;

    /// <summary>Whether a server may run that does not tell what it has.</summary>
    public bool IsAnySilent => _view.Observation.Pods.Any(pod => pod is { Server: null, IsRunning: true });

    /// <summary>Whether all servers that answer have the same TLS, or none.</summary>
    public bool IsUniform => _view.Members.DistinctBy(member => (SettingsOf(member), LinksOf(member))).Count() <= 1;

    /// <summary>Whether a new cluster may be created: none starts in the clear that shall not be so.</summary>
    public bool MayStart => _view.Spec.Tls is null || Goal is not null || StartsEncrypted;

    /// <summary>Whether pods open no port in the clear. It is a part of their template.</summary>
    public bool IsOnly => _view.Spec.Tls is { Mode: TlsMode.Required } && NextConfig()?.Settings is not null;

    /// <summary>The files that pods need in the Secret with the credentials.</summary>
    public TlsFiles Files => _files.Keep(
        HasJustChanged || IsAnySilent
            ? _files.Ids
            : _offered.Append(Config?.Settings).SelectMany(settings => settings?.Ids ?? []),
        Goal,
        MostShown,
        InterimRoots);

    /// <summary>The certificate that most servers show, or else start with.</summary>
    string? MostShown => _offered.Select(settings => settings.Certificate).Append(Config?.Settings?.Certificate)
        .GroupBy(id => id)
        .MaxBy(same => (same.Count(), same.Key == Config?.Settings?.Certificate))!.Key;

    /// <summary>
    /// The roots of the first round, where the old and the new root have one name; else null. Servers may then trust
    /// only the first of the two, so the old one stays first until they show the new certificate.
    /// </summary>
    string? InterimRoots => Goal is { } goal && MostShown is { } shown
        && goal.Ids.Contains(shown) && _files.HaveNamesakes(shown, goal.Certificate)
            ? string.Join('-', goal.Ids.OrderBy(id => id != shown))
            : null;

    /// <summary>
    /// Whether no server can be asked to try a correction, as the file keeps all from starting or from answering. Once
    /// there may be keys, a server that runs in silence is reason to leave the file alone.
    /// </summary>
    bool IsLockedOut => StartsEncrypted && _view.Members.Count == 0 && (!_view.Observation.WasFormed
        || ((FailedStarts.Of(_view).Count > 0 || _view.Observation.Pods.Any(HasEndedUnheard))
            && _view.Observation.Pods.All(pod => !pod.IsRunning || pod.IsAtGate)));

    public static TlsState Of(ClusterView view) => view.GetOrDerive(nameof(TlsState), view => new TlsState(view));

    /// <summary>What a server offers by TLS; null where it offers nothing.</summary>
    public static TlsSettings? SettingsOf(Member member) => TlsSettings.Read(member.Server.Config);

    /// <summary>How a server talks to the others.</summary>
    public static ServerLinks LinksOf(Member member) => ServerLinks.Of(member.Server.Config);

    /// <summary>Whether a server talks to the others by TLS.</summary>
    public static bool IsEncrypted(Member member) => LinksOf(member) == ServerLinks.Encrypted;

    public static bool CopiesFromWrongPort(Member member) =>
        member.Server.Info.MasterPort == (IsEncrypted(member) ? ClusterPorts.Data : ClusterPorts.Tls);

    /// <summary>Whether a server has no port in the clear.</summary>
    public static bool HasOnlyTls(Member member) => member.Server.Config.GetValueOrDefault("port") == "0";

    /// <summary>A process that the operator has noted did work with the file, whatever has ended it.</summary>
    bool HasEndedUnheard(PodObservation pod) => pod is { HasEnded: true, Restarts: > 0 }
        && !_view.Notes.Any(note => note.PodUid == pod.Uid && note.Restarts == pod.Restarts);

    /// <summary>The certificate with its roots, and with those of the certificates that are still in use.</summary>
    TlsSettings SettingsFor(string id, ClientCertificates clients)
    {
        var inFile = Config?.Settings?.Ids.Where(other => HasJustChanged || other == Config.Settings.Certificate);
        var withOtherRoots = _offered.Select(settings => settings.Certificate).Union(inFile ?? [])
            .Where(other => _files.HaveOtherRoots(id, other))
            .Order(StringComparer.Ordinal);
        return new TlsSettings(id, _files.NameOfRoots([id, .. withOtherRoots]), clients);
    }

    /// <summary>What a server should offer now: its former certificate, until all trust the new root.</summary>
    public TlsSettings Wanted(Member member) =>
        Goal!.Authorities != Goal.Certificate
        && !_offered.TrueForAll(settings => settings.Ids.Contains(Goal.Certificate))
        && SettingsOf(member) is { } shown
        && _files.IsValid(shown.Certificate, _view.Observation.At)
            ? Goal with
            {
                Certificate = shown.Certificate,
                Authorities = InterimRoots is { } roots && !Stored.IsCut(roots) ? roots : Goal.Authorities,
            }
            : Goal;

    /// <summary>
    /// What the ConfigMap should say. Like every directive, TLS gets into the file only when all servers have it.
    /// </summary>
    public TlsConfig? NextConfig()
    {
        var (now, members) = (_view.Observation.At, _view.Members);
        if (!IsWanted)
        {
            // The port closes some time after servers start without it, as the scripts in the pods still use it.
            return IsLockedOut ? new TlsConfig(null, now)
                : members.Count == 0 || members.Any(member => LinksOf(member) != ServerLinks.Plain) ? Config
                : StartsEncrypted || (Config is null && _offered.Count > 0) ? new TlsConfig(null, now)
                : _offered.Count > 0 || HasJustChanged ? Config
                : null;
        }

        if (Goal is null || Config?.Settings == Goal)
        {
            return Config;
        }

        // Silence proves nothing. But a new cluster needs a file, and no server can join with an expired certificate.
        var hasFile = ConfigState.Of(_view).Map is not null;
        var isProven = NewCertificate.Admits(_view, Goal);
        var isEverywhere = isProven && members.All(one => SettingsOf(one) == Goal && IsEncrypted(one));
        var mustNotWait = isProven || !members.Any(member => FirstServer.IsSpare(_view, member));
        var isDue = (members.Count > 0 ? isEverywhere : !hasFile)
            || IsLockedOut
            || (Config?.Settings is { } old && !_files.IsValid(old.Certificate, now) && mustNotWait);
        var plainUntil = hasFile && !StartsEncrypted ? now : Config?.PlainUntil;
        return isDue ? new TlsConfig(Goal, now) { PlainUntil = plainUntil } : Config;
    }
}
