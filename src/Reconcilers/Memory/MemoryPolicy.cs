using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>The user's settings that determine what the memory guard may change.</summary>
/// <param name="MaxMemory">The validated maxmemory in redis.conf; 0 for none.</param>
/// <param name="UserDirectives">The directives set in spec.config, in lower case.</param>
public sealed record MemoryPolicy(long MaxMemory, IReadOnlyCollection<string> UserDirectives)
{
    const string Directive = "maxmemory";

    /// <summary>
    /// The fraction of keys that must be evictable for maxmemory to be lowered early under memory pressure. With less,
    /// lowering it would soon make the server refuse writes.
    /// </summary>
    const double MinEvictable = 0.25;

    /// <summary>How many other servers each server has links to.</summary>
    public int Peers { get; init; }

    /// <summary>The bytes above which a published message disconnects its subscribers.</summary>
    public long LargestMessage { get; init; }

    /// <summary>The repl-diskless-sync-delay in redis.conf.</summary>
    public TimeSpan SyncDelay { get; init; }

    public static MemoryPolicy Of(ClusterView view) => view.GetOrCompute(nameof(MemoryPolicy), view =>
    {
        var file = RedisConfig.Parse(view.ConfigMap?.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey) ?? "");
        return new MemoryPolicy(
            DirectiveValues.ParseBytes(file.GetValueOrDefault(Directive, "")) ?? 0,
            [.. view.Spec.Config.Keys.Select(name => name.ToLowerInvariant())])
        {
            Peers = Math.Max(BusBuffers.CountPeers(view.Spec), view.Observation.Pods.Count - 1),
            LargestMessage = BusBuffers.LargestMessage(view.Spec),
            SyncDelay = TimeSpan.FromSeconds(
                int.TryParse(file.GetValueOrDefault(FullSyncBlock.DelayDirective), out var seconds) ? seconds : 0),
        };
    });

    /// <summary>Returns the policy for one shard, whose pods may be too small for redis.conf's maxmemory.</summary>
    public MemoryPolicy For(ClusterView view, int shard) =>
        SmallShards.MaxMemoryOf(view, shard) is { } own && (own < MaxMemory || MaxMemory == 0)
            ? this with { MaxMemory = own }
            : this;

    /// <summary>Whether the guard overrides a directive on a server, so that a reconcile must not reset it.</summary>
    /// <param name="value">The directive's value according to the spec.</param>
    public static bool Overrides(ClusterView view, Member member, string name, string value) => name switch
    {
        MemoryDefaults.ClientsDirective or BusBuffers.Directive =>
            ForkHeadroom.LimitOf(member.Pod) is not null && !Of(view).UserDirectives.Contains(name),
        SocketReport.PeersDirective => SocketReport.IsIn(member.Server.Config),

        // Whether a lowered maxmemory stays depends only on the servers' state, so it survives an operator restart.
        Directive when DirectiveValues.ParseBytes(value) is { } wanted
            && member.Server.Info.MaxMemory is > 0 and var present
            && (present < wanted || wanted == 0) =>
            IsUnderPressure(view, member.Shard, wanted) || IsUnderPressure(view, member.Shard, Of(view).MaxMemory),
        _ => false,
    };

    /// <summary>
    /// Returns the memory use above which the master's maxmemory is lowered. That is before throttling if the master
    /// can evict keys. It is after throttling if writes would be refused, or if spec.config sets maxmemory.
    /// </summary>
    public long LoweringThreshold(RedisInfo master, MemoryLevels levels) =>
        master.EvictableFraction < MinEvictable || UserDirectives.Contains(Directive)
            ? levels.RefuseWritesFrom
            : levels.EvictFrom;

    static bool IsUnderPressure(ClusterView view, int shard, long maxMemory) => view.MembersOf(shard).Any(member =>
        ForkHeadroom.LimitOf(member.Pod) is { } limit
        && member.Server.Memory.SteadyState > Of(view).LoweringThreshold(member.Server.Info, new(limit, maxMemory)));
}
