using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Users;

/// <summary>Sets ACL users on running servers and reads them back. A rejected user blocks no other.</summary>
/// <param name="Changes">The users to create or update.</param>
/// <param name="Surplus">The users to delete.</param>
/// <param name="WithSurplus">The servers that have any of the users to delete.</param>
/// <param name="Secret">The Secret whose annotation records how servers report rules.</param>
/// <param name="Reported">The current value of that annotation.</param>
public sealed record SetUsers(
    IReadOnlyList<UserChange> Changes,
    IReadOnlyList<string> Surplus,
    IReadOnlyList<ServerReference> WithSurplus,
    ObjectReference Secret,
    ReportedRules Reported) : IStep
{
    /// <summary>The modules, by server, whose commands are denied to the clients' users.</summary>
    public IReadOnlyList<(ServerReference Server, string File)> Denied { get; init; } = [];

    /// <summary>
    /// The servers that this step needs exclusively: none, so that an ACL rule that is rejected in every reconcile
    /// blocks no other step.
    /// </summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("set-users", Changes.SelectMany(change => change.Servers).Concat(WithSurplus));

    public string Description => $"set the users {Names} on running servers";

    string Names => string.Join(", ", Changes.Select(change => change.User.Name).Concat(Surplus));

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var run = new Run(context, Reported, cancellationToken);
        foreach (var change in Changes)
        {
            await run.SetAsync(change.User, change.Servers, Denied.ToLookup(on => on.Server, on => on.File));
        }

        if (run.Reported.ToString() != Reported.ToString())
        {
            await Secret.AnnotateAsync<V1Secret>(
                context.Kubernetes, ReportedRules.Annotation.To(run.Reported), cancellationToken);
        }

        await Task.WhenAll(WithSurplus.Select(server => run.DeleteAsync(server, Surplus)));
        return run.Refusals.Count > 0 ? StepOutcome.Refused(string.Join("; ", run.Refusals), "BadUser")
            : run.Failures.Count > 0 ? StepOutcome.Failed(string.Join("; ", run.Failures))
            : StepOutcome.Done("UsersChanged", $"changed on running servers: {Names}");
    }

    public void Project(ProjectedCluster cluster)
    {
        var users = Changes.Select(change => change.User).ToList();
        var gone = users.Select(user => user.Name).Concat(Surplus).ToList();
        var recorded = Reported;
        foreach (var server in cluster.Servers)
        {
            List<string> denied = [.. Denied.Where(on => on.Server.Pod == server.Name).Select(on => on.File)];
            var given = users.ConvertAll(user => DeniedModules.Deny(
                ReadOnlyAcl.Apply(user, cluster.Seen.CredentialsSecret, moduleCommands: []), denied, commands: []));
            server.Users = server.Users is null
                ? null
                : [.. server.Users.Where(user => !gone.Contains(user.Name)), .. given];
            recorded = users.Zip(given).Aggregate(recorded, (known, user) => known.With(user.First, user.Second));
        }

        cluster.Objects.Annotate<V1Secret>(Secret.Name, ReportedRules.Annotation.To(recorded));
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
    [
        this.AsConfigure(
            WriteState.Of(view) is { Current.IsReadOnly: true } or { IsOpening: true } ? "spec.readOnly or spec.follow"
            : view.HasModules ? "spec.modules, spec.auth or spec.users"
            : "spec.auth, spec.users, spec.metrics or spec.access"),
    ];

    /// <summary>Sends one step's ACL user changes to the servers, and collects the results and errors.</summary>
    sealed class Run(StepContext context, ReportedRules recorded, CancellationToken cancellationToken)
    {
        /// <summary>
        /// The servers that failed to answer, and get no further ACL users in this step: each user would cost a
        /// timeout, and a failover may be waiting for this reconcile to finish.
        /// </summary>
        readonly List<ServerReference> _unresponsive = [];

        public ReportedRules Reported { get; private set; } = recorded;

        public SortedSet<string> Refusals { get; } = new(StringComparer.Ordinal);

        public SortedSet<string> Failures { get; } = new(StringComparer.Ordinal);

        public async Task DeleteAsync(ServerReference server, IReadOnlyList<string> users)
        {
            if (await SendAsync(server, ServerCommands.AclDeleteUsers(users)) is [{ IsError: true } error])
            {
                Failures.Add(error.ErrorText);
            }
        }

        public async Task SetAsync(
            AclUser user, IEnumerable<ServerReference> servers, ILookup<ServerReference, string> denied)
        {
            var targets = servers.Except(_unresponsive).ToList();
            var replies = await Task.WhenAll(targets.Select(async server =>
                await AddDenialsAsync(server, user, [.. denied[server]]) is { } given
                    ? await SendAsync(
                        server, ServerCommands.AclSetUser(user.Name, given.SetUserArguments), ServerCommands.AclList)
                    : null));
            foreach (var (server, reply) in targets.Zip(replies))
            {
                switch (reply)
                {
                    case null:
                        break;
                    case [{ ErrorCode: "ERR" } refusal, ..]:
                        Refusals.Add(
                            $"spec.users[{user.Name}].rules: servers refuse them: {refusal.ErrorText}; "
                            + "the user keeps the rules that it had: correct them");
                        break;
                    case [{ IsError: true } error, ..]:
                        Failures.Add($"{server} does not take user {user.Name}: {error.ErrorText}");
                        break;
                    default:
                        RecordReported(server, user, reply[1]);
                        break;
                }
            }
        }

        /// <summary>
        /// Returns the ACL user with more commands denied: those of the given module files, which not every server has,
        /// and writes while the cluster is read-only. Null if the server is not ready.
        /// </summary>
        async Task<AclUser?> AddDenialsAsync(ServerReference server, AclUser user, IReadOnlyList<string> files)
        {
            var secret = context.CredentialsSecret;
            if ((files.Count == 0 && !ReadOnlyAcl.AppliesTo(user, secret)) || Credentials.IsSystemUser(user))
            {
                return user;
            }

            try
            {
                var opened = await context.OpenAsync(server, cancellationToken);
                await using var session = opened.Session;
                if (session is not null && await IsLoadingAsync(session))
                {
                    Failures.Add($"{server} is loading its data");
                    return null;
                }

                if (session is not null)
                {
                    var (_, commands) = files.Count == 0
                        ? ([], [])
                        : await DeniedModules.DescribeAsync(session, files, cancellationToken);
                    var ofModules = ReadOnlyAcl.AppliesToModules(secret)
                        ? await DeniedModules.ListCommandsAsync(session, cancellationToken)
                        : [];
                    return DeniedModules.Deny(ReadOnlyAcl.Apply(user, secret, ofModules), files, commands);
                }

                Failures.Add(opened.Reason);
            }
            catch (RedisException e)
            {
                _unresponsive.Add(server);
                Failures.Add(e.Message);
            }

            return null;
        }

        /// <summary>
        /// Whether the server is loading its data. While it loads, it skips the commands that the user <c>default</c>
        /// may not call (redis #14545).
        /// </summary>
        async Task<bool> IsLoadingAsync(IRedisSession server)
        {
            var info = ServerCommands.Info("persistence");
            return info.Read((await server.ExecuteAsync([info], StepContext.ReplyTimeout, cancellationToken))[0])
                .IsLoading;
        }

        void RecordReported(ServerReference server, AclUser user, RespValue list)
        {
            var users = ServerCommands.AclList.Read(list).Select(AclUser.Parse);
            if (users.FirstOrDefault(other => other?.Name == user.Name) is { } reported
                && user.MatchesPasswordsOf(reported))
            {
                Reported = Reported.With(user, reported);
            }
            else
            {
                Failures.Add($"{server} does not report the password that user {user.Name} was given");
            }
        }

        /// <summary>Sends the commands. Returns null on failure, with the cause in <see cref="Failures"/>.</summary>
        async Task<IReadOnlyList<RespValue>?> SendAsync(ServerReference server, params RedisCommand[] commands)
        {
            try
            {
                var answer = await context.ExecuteAsync(server, _ => null, commands, cancellationToken);
                if (answer is string objection)
                {
                    Failures.Add(objection);
                }

                return answer.Replies;
            }
            catch (RedisException e)
            {
                _unresponsive.Add(server);
                Failures.Add(e.Message);
                return null;
            }
        }
    }
}

/// <summary>An ACL user as it should be, and the servers on which it is missing or differs.</summary>
public sealed record UserChange(AclUser User, IReadOnlyList<ServerReference> Servers);
