using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Modules;

/// <summary>
/// Searches the masters for uses of the modules being removed: ACL rules, directives, search indexes and keys. Each
/// reconcile searches briefly, and saves its position in an annotation. No server is changed.
/// </summary>
/// <param name="Files">The modules being removed.</param>
/// <param name="Masters">All masters, with the run_id of each.</param>
/// <param name="From">Where the search resumes.</param>
/// <param name="Secret">The Secret that has the annotation.</param>
public sealed record SearchModuleUsage(
    IReadOnlyList<string> Files,
    IReadOnlyList<(ServerReference Server, string RunId)> Masters,
    SearchProgress From,
    ObjectReference Secret) : IStep
{
    const int ScanCount = 1000;

    /// <summary>
    /// How long each reconcile scans for keys of removed modules. It is short because a failover may be waiting.
    /// </summary>
    static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(500);

    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "modules");

    /// <summary>
    /// The ACL users in the spec and in the ACL file, whose rules must not name a removed module's commands.
    /// </summary>
    public required IReadOnlyList<AclUser> Users { get; init; }

    /// <summary>
    /// The directive names in <c>spec.config</c>, none of which may belong to a module being removed.
    /// </summary>
    public required IReadOnlyList<string> Directives { get; init; }

    /// <summary>
    /// The key types that <c>spec.modules</c> declares for the modules that stay. Keys of these types do not block the
    /// removal of another module.
    /// </summary>
    public required IReadOnlyList<string> RemainingTypes { get; init; }

    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("search-module-keys", Masters.Select(master => master.Server));

    public string Description => $"search the masters for keys of {string.Join(", ", Files)}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (position, outcome) = await SearchAsync(context, From, cancellationToken);
        if (position != From)
        {
            await Secret.AnnotateAsync<V1Secret>(
                context.Kubernetes, SearchProgress.Annotation.To(position), cancellationToken);
        }

        return outcome;
    }

    public void Project(ProjectedCluster cluster) => Project(cluster, SearchProgress.Done);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("a module with keys is not removed")];

    public void Project(ProjectedCluster cluster, string result) => cluster.Objects.Annotate<V1Secret>(
        Secret.Name, SearchProgress.Annotation.To(From with { Result = result }));

    /// <summary>
    /// Continues the search for uses of the modules being removed, briefly and on one master. The caller saves the
    /// position.
    /// </summary>
    public async Task<(SearchProgress Position, StepOutcome Outcome)> SearchAsync(
        StepContext context, SearchProgress position, CancellationToken cancellationToken)
    {
        var progress = new StepOutcome(StepResult.Done, Description);
        if (position.Master >= Masters.Count)
        {
            return (position with { Result = SearchProgress.Done }, progress);
        }

        var (server, runId) = Masters[position.Master];
        var opened = await context.OpenAsync(server, cancellationToken);
        await using var session = opened.Session;
        if (session is null)
        {
            return (position, StepOutcome.Skipped(opened.Reason));
        }

        var master = new Master(server, session, cancellationToken);
        var info = await master.QueryAsync(Info);
        if (info.RunId != runId)
        {
            return (position, StepOutcome.Skipped($"{server} has restarted"));
        }

        var (names, commands) = await DeniedModules.DescribeAsync(session, Files, cancellationToken);
        var (cursor, use) = (FindSetting(server, info, names) ?? await FindRuleAsync(master, commands)) is { } setting
            ? (position.Cursor, setting)
            : await FindKeyAsync(master, names, position.Cursor, context.Time);
        return use is null
            ? (new SearchProgress(position.InputHash, cursor == "0" ? position.Master + 1 : position.Master, cursor),
                progress)
            : (position with { Cursor = cursor, Result = SearchProgress.Found }, Refuse(use));
    }

    StepOutcome Refuse(string use)
    {
        var message = $"spec.modules: servers keep {string.Join(", ", Files)}, because {use}, or revert the change";
        return StepOutcome.Refused(message, "ModuleInUse") with { RetryAfter = RetryDelay };
    }

    string? FindSetting(ServerReference server, RedisInfo info, string[] names) =>
        names.Contains(ModuleTypes.Search) && info.SearchIndexes > 0
            ? $"{server} has search indexes: drop them with FT.DROPINDEX"
            : Directives.Where(name => names.Contains(ModuleTypes.ModuleOf(name), StringComparer.OrdinalIgnoreCase))
                .Select(name => $"no server would start with spec.config.{name}: remove that setting")
                .FirstOrDefault();

    async Task<string?> FindRuleAsync(Master master, string[] commands)
    {
        foreach (var user in Users)
        {
            var words = ModuleAclRules.Commands(user).Intersect(commands, StringComparer.OrdinalIgnoreCase).ToList();
            foreach (var category in ModuleAclRules.Categories(user))
            {
                if (!(await master.QueryAsync(ModuleCommands.CommandsIn(category))).Except(commands).Any())
                {
                    words.Add($"@{category}");
                }
            }

            if (words is [var word, ..])
            {
                return $"no server would start with {word} in spec.users[{user.Name}].rules: remove that word";
            }
        }

        return null;
    }

    /// <summary>
    /// Scans a master for a key that the remaining modules could not load. The cursor stays before a match, so the next
    /// scan finds it at once.
    /// </summary>
    async Task<(string Cursor, string? Use)> FindKeyAsync(
        Master master, string[] leaving, string cursor, TimeProvider time)
    {
        var staying = (await master.QueryAsync(ModuleCommands.List)).Select(module => module.Name).Except(leaving);
        string[] readable = [.. ModuleTypes.Of(staying), .. RemainingTypes];
        var start = time.GetTimestamp();
        do
        {
            var (next, keys) = await master.QueryAsync(ModuleCommands.Scan(cursor, ScanCount));
            var types = await master.QueryTypesAsync(keys);
            if (types.FirstOrDefault(type => !ModuleTypes.IsReadable(type, readable)) is { } found)
            {
                return (cursor, $"{master.Server} has keys of the type {found}. If a module that stays has that type, "
                    + $"name the type in its dataTypes. Otherwise delete the keys (SCAN 0 TYPE {found} lists them)");
            }

            cursor = next;
        }
        while (cursor != "0" && time.GetElapsedTime(start) < TimeSlice);

        return (cursor, null);
    }

    sealed record Master(ServerReference Server, IRedisSession Session, CancellationToken Cancellation)
    {
        public async Task<T> QueryAsync<T>(RedisCommand<T> command) =>
            command.Read((await Session.ExecuteAsync([command], StepContext.ReplyTimeout, Cancellation))[0]);

        public async Task<IEnumerable<string>> QueryTypesAsync(RespValue[] keys)
        {
            RedisCommand[] asked = [.. keys.Select(key => new RedisCommand("TYPE", key.AsMemory()))];
            var replies = asked is [] ? [] : await Session.ExecuteAsync(asked, StepContext.ReplyTimeout, Cancellation);
            return replies.Select(reply => reply.ThrowIfError().AsText() ?? "");
        }
    }
}
