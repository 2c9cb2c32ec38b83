using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Rotates the operator's own passwords after an edit of the credentials Secret, or for <see cref="RevokeOpenAccess"/>.
/// Each stage is written to the Secret before it is acted on, and the password in use is valid on every server and in
/// every pod's files at any moment.
/// <list type="number">
/// <item>Servers and ACL files accept the new password beside the old one.</item>
/// <item>When all of them do, all components switch to the new password.</item>
/// <item>When no component uses the old password any more, it is dropped.</item>
/// </list>
/// </summary>
public static class ReplacePasswords
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a gateway proxy pod is assumed to need to load a new password, if it cannot be probed.
    /// </summary>
    static readonly TimeSpan GatewayReloadTime = TimeSpan.FromMinutes(3);

    public static RuleResult Plan(ClusterView view)
    {
        var edited = EditedLogins(view);
        if (edited.Count == 0 || InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        var changes = from member in view.Members
                      let lacking = edited.FindAll(login => Lacks(member, login))
                      where lacking.Count > 0
                      select new SetSystemPasswords(member.Reference, lacking);
        var waits = from login in edited
                    where login.IsRotating
                    let stage = login.Desired == login.Current ? "the old one is accepted" : "the old one is in use"
                    let why = FindBlocker(view, login) ?? "the Secret is updated"
                    select new Wait(
                        "ReplacingPasswords", $"{login.PasswordKey} is replaced; {stage} until {why}", PollInterval)
                    {
                        IsLocal = true,
                    };
        var isAwaited = edited.Exists(login => login.IsRotating) && IsWritten(view);
        var refreshes = isAwaited ? CredentialFiles.Refresh(view, view.Members.Select(member => member.Pod)) : [];
        return new([.. changes, .. refreshes], [.. waits], []);
    }

    /// <summary>Returns the users whose password replacement can advance to its next stage now.</summary>
    public static IReadOnlyList<string> ReadyToAdvance(ClusterView view) =>
    [
        .. from login in EditedLogins(view)
           where login.IsRotating && FindBlocker(view, login) is null
           select login.User,
    ];

    /// <summary>Whether this rule has yet to correct a password of the operator's own users on the server.</summary>
    internal static bool HasOtherPasswords(ClusterView view, Member member) =>
        EditedLogins(view).Exists(login => Lacks(member, login));

    /// <summary>The logins that were edited in the Secret, or that anybody could edit on open servers.</summary>
    static List<SystemLogin> EditedLogins(ClusterView view) => view.GetOrCompute(nameof(ReplacePasswords), view =>
        SystemLogin.ReadAll(view.Observation.CredentialsSecret)
            .Where(login =>
                login.Rotations is not null || CredentialKeys.WasOpen.Read(view.Observation.CredentialsSecret))
            .ToList());

    /// <summary>Whether the ACL file in the credentials Secret has every password that servers must accept.</summary>
    static bool IsWritten(ClusterView view) =>
        EditedLogins(view).TrueForAll(login => login.AcceptedHashes.All(login.HashesInFile.Contains));

    /// <summary>Returns what a password rotation waits for, as a phrase after "until"; null if nothing.</summary>
    static string? FindBlocker(ClusterView view, SystemLogin login)
    {
        // Switch to the exporter's new password at once, as an exporter reads it from the Secret at every start.
        var isUnused = login.Desired != login.Current;
        if (isUnused && (login.User == Credentials.ExporterUser || IsLockedOut(view, login)))
        {
            return null;
        }

        // Wait for starting and terminating pods: their gate.sh or preStop hook may still hold the old password.
        if (view.Observation.Pods.FirstOrDefault(IsUnsettled) is { } pod)
        {
            return $"{pod.Name} runs and answers";
        }

        return !IsWritten(view) ? "the ACL file has the new one"
            : view.Members.FirstOrDefault(member => member.Server.Users is null || Lacks(member, login)) is { } server
                ? $"{server} has the new one"
            : view.Members.FirstOrDefault(member => !CredentialsSync.IsSynced(view, member.Pod)) is { } late
                ? $"the kubelet has updated the files of {late}"
            : isUnused ? null
            : login.User == Credentials.ExporterUser ? FindOldExporter(view, login)
            : login.User == GatewaySettings.User ? FindOldGateway(view, login)
            : login.User == Credentials.ArchiverUser ? FindOldArchiver(view.Observation, login)
            : null;
    }

    internal static bool IsUnsettled(PodObservation pod) =>
        pod.NodeName.Length > 0 && (pod.Server is null || pod.IsTerminating);

    /// <summary>
    /// Whether all running servers reject the operator's password. The user's edit of the Secret may then be putting
    /// the right one back, so it is used at once.
    /// </summary>
    static bool IsLockedOut(ClusterView view, SystemLogin login) =>
        login.User == Credentials.OperatorUser
        && view.Members.Count == 0
        && view.Observation.Pods.Any(RejectsPassword)
        && view.Observation.Pods.All(pod => RejectsPassword(pod) || !pod.IsRunning);

    static bool RejectsPassword(PodObservation pod) =>
        pod.WhyNoAnswer?.Contains("WRONGPASS", StringComparison.Ordinal) == true;

    /// <summary>
    /// Whether the server has outdated passwords for one of the operator's own ACL users. A missing user does not
    /// count: <see cref="ManageUsers"/> adds it.
    /// </summary>
    static bool Lacks(Member member, SystemLogin login) =>
        member.Server.Users?.FirstOrDefault(user => user.Name == login.User) is { } user
        && (!user.PasswordHashes.SequenceEqual(login.AcceptedHashes.Order(StringComparer.Ordinal))
            || (login.User == Credentials.ReplicationUser
                && member.Server.MasterAuthHash is { } used
                && used != ClientUsers.Hash(login.Current)));

    static string? FindOldExporter(ClusterView view, SystemLogin login) => (
        from pod in view.Observation.Pods
        where ExporterSidecar.IsIn(pod.Pod.Metadata)
        where ExporterSidecar.RotationsOf(pod.Pod.Metadata) != login.Rotations
        select $"the rolling update has replaced {pod.Name}, whose exporter has it").FirstOrDefault();

    static string? FindOldArchiver(ClusterObservation seen, SystemLogin login) =>
        seen is { Jobs: not null, Archiver.Pods: var pods, ArchiverSecret: { } secret }
        && (Credentials.Read(secret, login.User) != login.Current
            || pods.Any(pod => WorkerSecretSync.MayBeStale(pod, secret)))
            ? "the archiver has the new one"
            : null;

    static string? FindOldGateway(ClusterView view, SystemLogin login)
    {
        var seen = view.Observation;
        return !view.Spec.IsExposed || seen.Published is not { } published ? null
            : published.Settings.Password != login.Current || !seen.Gateway.IsRead ? "the gateway has the new one"
            : seen.Gateway.Pods.FirstOrDefault(pod => pod.Status?.Phase == "Running" && !HasSettings(pod)) is { } late
                ? $"{late.Metadata.Name} has the new one"
            : null;

        bool HasSettings(V1Pod pod) =>
            (seen.Gateway.ReadyPods.Contains(pod)
                && seen.Gateway.CheckOf(seen.Published!.ProbeFor(pod)) is { Result: RouteResult.Confirmed })
            || seen.Published!.SyncRequestedAt(pod) + GatewayReloadTime <= seen.At;
    }
}

/// <summary>
/// Sets the passwords that a server accepts for the operator's own ACL users, and the password with which it
/// authenticates to its master. No connection is closed.
/// </summary>
public sealed record SetSystemPasswords(ServerReference Server, IReadOnlyList<SystemLogin> Logins) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [];

    /// <summary>
    /// Runs with the other steps that send Redis commands. It is set explicitly, because the default depends on
    /// <c>Servers</c>, which is empty so that this step blocks no other.
    /// </summary>
    public int Stage => Stages.Redis;

    public StepLabel Label => new("set-own-passwords", Server.Pod);

    public string Description => $"set the passwords of {string.Join(", ", Logins)} on {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] commands =
        [
            .. Logins.Select(login => ServerCommands.AclSetUser(login.User, ["resetpass", .. login.AcceptedHashes])),
            .. from login in Logins
               where login.User == Credentials.ReplicationUser
               select ServerCommands.ConfigSet(Credentials.MasterAuthDirective, login.Current),
        ];
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, _ => null, commands, cancellationToken),
            $"could not {Description}",
            new StepOutcome(StepResult.Done, Description));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Server.Pod, server => server.Users =
    [
        .. from user in server.Users ?? []
           let hashes = Logins.FirstOrDefault(login => login.User == user.Name)?.AcceptedHashes ?? user.PasswordHashes
           select user with { Login = string.Join(' ', hashes.Order(StringComparer.Ordinal)) },
    ]);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("their Secret has other ones", "set the operator's passwords")];
}
