using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Encryption;

/// <summary>
/// The desired and actual TLS state of the servers, and what the ConfigMap and Secret should contain. It plans no
/// steps.
/// </summary>
/// <remarks>
/// A certificate with a new root is rolled out in three rounds, so that servers always trust each other. All trust both
/// roots. Then all present the new certificate. They drop the old root once no pod has the previous file.
/// </remarks>
public sealed class TlsState
{
    readonly ClusterView _view;
    readonly TlsFiles _files;

    /// <summary>The TLS settings of the responding servers.</summary>
    readonly List<TlsSettings> _inUse;

    TlsState(ClusterView view)
    {
        _view = view;
        _files = Stored = TlsFiles.Of(view.Observation.CredentialsSecret);
        _inUse = [.. view.Members.Select(SettingsOf).OfType<TlsSettings>()];
        Config = TlsConfig.Of(ConfigState.Of(view).Map);
        Unsupported = TlsSupport.FindUnsupported(view, Config?.Unsupported);
        NeedsCertificate = (view.Spec.EncryptsBus && Unsupported is null) || view.Members.Any(HasOnlyTls);

        var keepsSettings = view.Spec.Tls is null && (!NeedsCertificate || MayHaveTlsClients());
        if (!keepsSettings && GivenCertificate.Of(view) is { } given)
        {
            Certificate = given.Problem is null ? given.Certificate : null;
            Problem = given.Problem;
            _files = Certificate is null ? Stored : Stored.With(Certificate);
        }

        // The bus's certificate never stands in for a user's that is missing, or that has failed its canary test.
        var hasOnlyBusCertificate = false;
        if ((NeedsCertificate || StartsWithCertificate) && _files.Newest is { } id)
        {
            hasOnlyBusCertificate = view.Spec.Tls is { IsGenerated: false }
                && Certificate is null
                && !StartsEncrypted
                && _files.IsGenerated(id);
            var clients = keepsSettings ? Config?.Settings?.ClientCertificates ?? default
                : view.Spec.Tls is { } tls && !hasOnlyBusCertificate ? tls.ClientCertificates
                : ClientCertificates.Required;
            Newest = SettingsFor(id, clients);
            Goal = !NewCertificate.HasFailed(view, Newest) ? Newest
                : Config?.Settings is { } good ? SettingsFor(good.Certificate, good.ClientCertificates)
                : null;
            hasOnlyBusCertificate |= Goal != Newest && Config is { IsInternal: true, Settings: not null };
        }

        IsWanted = (view.Spec.Tls is not null && !hasOnlyBusCertificate) || view.Members.Any(HasOnlyTls);
    }

    /// <summary>The TLS configuration that servers start with, from the ConfigMap; null if it has none.</summary>
    public TlsConfig? Config { get; }

    /// <summary>The TLS certificates that the operator has stored in the Secret that pods mount.</summary>
    public TlsFiles Stored { get; }

    /// <summary>The user's or the generated certificate; null while there is none that servers can use.</summary>
    public ServerCertificate? Certificate { get; }

    /// <summary>Why the TLS certificate that the spec names cannot be used; null if there is no such problem.</summary>
    public Refusal? Problem { get; }

    /// <summary>
    /// The TLS settings that the spec asks for; null without a certificate. If the user's Secret is invalid or missing,
    /// the last good certificate is used, so that a change in progress finishes and a restarted server can rejoin.
    /// </summary>
    public TlsSettings? Newest { get; }

    /// <summary>
    /// The TLS settings that all servers should end up with: those from the spec, unless they failed their canary test.
    /// </summary>
    public TlsSettings? Goal { get; }

    /// <summary>Whether clients should get TLS. They must until the last TLS-only server is replaced.</summary>
    public bool IsWanted { get; }

    /// <summary>Whether servers should have a certificate, for clients or only for the cluster bus.</summary>
    public bool NeedsCertificate { get; }

    /// <summary>The image for which <c>spec.secureBus</c> is left out; null for none.</summary>
    public ImageWithoutTls? Unsupported { get; }

    /// <summary>
    /// The TLS mode that the links between servers should have. With <c>tls-cluster</c>, modules such as Redis Search
    /// call their peers by TLS on the announced port. That port must then be the TLS port, and Redis 7.0 also
    /// replicates from it.
    /// </summary>
    public LinkEncryption WantedLinks => !NeedsCertificate ? LinkEncryption.Plain
        : IsWanted || HasModules ? LinkEncryption.Encrypted
        : LinkEncryption.BusOnly;

    /// <summary>The TLS mode of the links with which servers start.</summary>
    public LinkEncryption StartupLinks => Config?.Links ?? LinkEncryption.Plain;

    /// <summary>The field of the spec that messages name as the cause of a change.</summary>
    public string Field => _view.Spec is { Tls: null, SecureBus: not null } && Config is not { IsInternal: false }
        ? "spec.secureBus"
        : "spec.tls";

    /// <summary>Whether servers depend on an expired certificate, so that a restarted one cannot rejoin.</summary>
    public bool HasExpired => Certificate is null
        && (IsWanted || _view.Members.Count == 0)
        && Goal is { } goal
        && !_files.IsValid(goal.Certificate, _view.Observation.At);

    /// <summary>Whether all certificates that servers present or trust come from a generated CA.</summary>
    public bool TrustsOnlyGeneratedRoots => _view.Cache.GetOrCompute(
        nameof(TrustsOnlyGeneratedRoots), string.Join(' ', IdsInUse), () => IdsInUse.All(Stored.IsGenerated));

    /// <summary>Whether servers start with TLS for clients.</summary>
    public bool StartsEncrypted => Config?.ClientSettings is not null;

    /// <summary>Whether a pod may still have the previous version of the TLS configuration file.</summary>
    public bool HasJustChanged => Config?.Since + ConfigMaps.MaxFileSyncDelay > _view.Observation.At;

    /// <summary>Whether a running pod has an unresponsive server, whose TLS settings are unknown.</summary>
    public bool IsAnyUnresponsive => _view.Observation.Pods.Any(pod => pod is { Server: null, IsRunning: true });

    /// <summary>Whether all responding servers have the same TLS settings and link mode.</summary>
    public bool IsUniform => _view.Members.DistinctBy(member => (SettingsOf(member), LinksOf(member))).Count() <= 1;

    /// <summary>Whether a new cluster may be created. One that asks for TLS must not start in plaintext.</summary>
    public bool MayCreateCluster =>
        !NeedsCertificate || ((Goal is not null || StartsWithCertificate) && (IsWanted || _view.Spec.Tls is null));

    /// <summary>Whether pods open no plaintext port. This is part of the pod template.</summary>
    public bool IsTlsOnly => _view.Spec.Tls is { Mode: TlsMode.Required } && NextConfig()?.ClientSettings is not null;

    /// <summary>The certificates and keys that pods still need in the credentials Secret, which they mount.</summary>
    public TlsFiles Files => _files.Prune(
        HasJustChanged || IsAnyUnresponsive ? _files.Ids : IdsInUse,
        Goal,
        MostPresented,
        InterimRoots);

    IEnumerable<string> IdsInUse => _inUse.Append(Config?.Settings).SelectMany(one => one?.Ids ?? []).Distinct();

    bool StartsWithCertificate => Config?.Settings is not null;

    bool HasModules => ModuleVariable.Of(_view.Spec.Modules) != ""
        || _view.Observation.Pods.Any(pod => ModuleVariable.Of(pod.Pod.Spec) != "");

    /// <summary>The ID of the TLS certificate that most servers present, or else that they start with.</summary>
    string? MostPresented => _inUse.Select(settings => settings.Certificate).Append(Config?.Settings?.Certificate)
        .GroupBy(id => id)
        .MaxBy(same => (same.Count(), same.Key == Config?.Settings?.Certificate))!.Key;

    /// <summary>
    /// The order in which servers trust the old and the new root CA during a rotation, if both have the same subject
    /// name; otherwise null. Servers may then trust only the first of the two, so the old one stays first until they
    /// present the new certificate.
    /// </summary>
    string? InterimRoots => Goal is { } goal && MostPresented is { } presented
        && goal.Ids.Contains(presented) && _files.HaveAmbiguousRoots(presented, goal.Certificate)
            ? string.Join('-', goal.Ids.OrderBy(id => id != presented))
            : null;

    /// <summary>
    /// Whether the TLS configuration keeps all servers from starting or responding, so that a fix must be written to it
    /// without a canary test. Once the cluster may have keys, this is false while any server runs, even unresponsively.
    /// </summary>
    bool IsLockedOut => StartsWithCertificate
        && _view.Members.Count == 0
        && (!_view.Observation.WasFormed || (HasFailedStart && IsNoServerRunning));

    bool HasFailedStart => StartupCrashes.Of(_view).Count > 0 || _view.Observation.Pods.Any(HasExitedUnrecorded);

    bool IsNoServerRunning => _view.Observation.Pods.All(pod => !pod.IsRunning || pod.IsAtGate);

    public static TlsState Of(ClusterView view) => view.GetOrCompute(nameof(TlsState), view => new TlsState(view));

    /// <summary>Returns a server's TLS settings; null if TLS is off.</summary>
    public static TlsSettings? SettingsOf(Member member) => TlsSettings.Read(member.Server.Config);

    /// <summary>Returns the TLS mode of a server's links to other servers.</summary>
    public static LinkEncryption LinksOf(Member member) => LinkEncryption.Of(member.Server.Config);

    /// <summary>Whether a server uses TLS for replication as well as for the bus.</summary>
    public static bool IsEncrypted(Member member) => LinksOf(member) == LinkEncryption.Encrypted;

    public static bool ReplicatesFromWrongPort(Member member) =>
        member.Server.Info.MasterPort == (IsEncrypted(member) ? ClusterPorts.Data : ClusterPorts.Tls);

    /// <summary>Whether a server has no plaintext port.</summary>
    public static bool HasOnlyTls(Member member) => member.Server.Config.GetValueOrDefault("port") == "0";

    /// <summary>
    /// Whether clients or scripts may still depend on the certificate of a removed <c>spec.tls</c>. Servers then keep
    /// it, and change to the generated one later. An expired certificate serves nobody, and is replaced at once.
    /// </summary>
    bool MayHaveTlsClients() => _view.Members.Any(HasOnlyTls)
        || (Config is { Settings.Certificate: var id }
            && (StartsEncrypted || Config.HadClientsRecently(_view.Observation.At))
            && ((StartsEncrypted && _view.Members.Count == 0) || Stored.IsValid(id, _view.Observation.At)));

    /// <summary>
    /// Whether the server process exited before the operator had recorded it as running. Had it been recorded, it would
    /// have proved that servers can start with the TLS configuration file.
    /// </summary>
    bool HasExitedUnrecorded(PodObservation pod) => pod is { HasExited: true, Restarts: > 0 }
        && !_view.MemberAnnotations.Any(recorded => recorded.PodUid == pod.Uid && recorded.Restarts == pod.Restarts);

    /// <summary>
    /// Returns TLS settings that present certificate <c>id</c>, and trust its root CAs and those of the certificates
    /// that servers still use.
    /// </summary>
    TlsSettings SettingsFor(string id, ClientCertificates clients)
    {
        var inFile = Config?.Settings?.Ids.Where(other => HasJustChanged || other == Config.Settings.Certificate);
        var withOtherRoots = _inUse.Select(settings => settings.Certificate).Union(inFile ?? [])
            .Where(other => _files.HaveDifferentRoots(id, other))
            .Order(StringComparer.Ordinal);
        return new TlsSettings(id, _files.NameOfRoots([id, .. withOtherRoots]), clients);
    }

    /// <summary>
    /// Returns the TLS settings that a server should get next. It keeps its old certificate until all servers trust the
    /// new root CA.
    /// </summary>
    public TlsSettings NextSettings(Member member) =>
        Goal!.Authorities != Goal.Certificate
        && !_inUse.TrueForAll(settings => settings.Ids.Contains(Goal.Certificate))
        && SettingsOf(member) is { } presented
        && _files.IsValid(presented.Certificate, _view.Observation.At)
            ? Goal with
            {
                Certificate = presented.Certificate,
                Authorities = InterimRoots is { } roots && !Stored.IsTrimmed(roots) ? roots : Goal.Authorities,
            }
            : Goal;

    /// <summary>
    /// Returns the startup TLS configuration to write to the ConfigMap. Like every directive, TLS is written only once
    /// all responding servers have it.
    /// </summary>
    public TlsConfig? NextConfig() => (NeedsCertificate ? NextWithCertificate() : NextWithoutCertificate()) is { } next
        ? next with { Unsupported = Unsupported }
        : null;

    /// <summary>
    /// When TLS is turned off, it leaves the configuration file first. Servers close their TLS port only some time
    /// later, because the pods' scripts use it until they get the new file.
    /// </summary>
    TlsConfig? NextWithoutCertificate()
    {
        var members = _view.Members;
        var disabled = new TlsConfig(null, _view.Observation.At)
        {
            IsInternal = Config?.IsInternal ?? _view.Spec.SecureBus is not null,
            ClientsUntil = Config?.ClientsUntil,
        };
        return IsLockedOut || (Config is null && Unsupported is not null) ? disabled
            : members.Count == 0 || members.Any(member => LinksOf(member) != LinkEncryption.Plain) ? Config
            : StartsWithCertificate || (Config is null && _inUse.Count > 0) ? disabled
            : _inUse.Count > 0 || HasJustChanged || Unsupported is not null ? Config
            : null;
    }

    TlsConfig? NextWithCertificate()
    {
        var (now, members) = (_view.Observation.At, _view.Members);
        if (Goal is null || (Config?.Settings == Goal && StartupLinks == WantedLinks && StartsEncrypted == IsWanted))
        {
            return Config;
        }

        // The file normally gets TLS settings only once all servers run with them, so not while none responds. But a
        // new cluster needs a file, and an expired certificate must be replaced because no server can join with it.
        var hasFile = ConfigState.Of(_view).Map is not null;
        var isProven = NewCertificate.Allows(_view, Goal);
        var isEverywhere = isProven && members.All(one => SettingsOf(one) == Goal && LinksOf(one) == WantedLinks);
        var mustNotWait = isProven || !members.Any(member => CanarySelector.IsExpendable(_view, member));
        var isDue = (members.Count > 0 ? isEverywhere : !hasFile)
            || IsLockedOut
            || (Config?.Settings is { } old && old != Goal && !_files.IsValid(old.Certificate, now) && mustNotWait);
        if (!isDue)
        {
            return Config;
        }

        var next = new TlsConfig(Goal, now) { Links = WantedLinks };
        var clientsUntil = StartsEncrypted ? now : Config?.HadClientsRecently(now) == true ? Config.ClientsUntil : null;
        return IsWanted
            ? next with { PlainUntil = hasFile && !StartsEncrypted ? now : Config?.PlainUntil }
            : next with { IsInternal = true, ClientsUntil = clientsUntil };
    }
}
