using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Gives a server the settings for its own memory limit if it has started from a redis.conf for larger pods
/// (<see cref="SmallShards"/>). It would otherwise be OOM-killed before it evicts a key or rejects a write.
/// </summary>
public static class LimitSmallServers
{
    public static RuleResult Plan(ClusterView view) => InvalidSpec.Of(view).Count > 0
        ? RuleResult.Nothing
        : RuleResult.Of(
        [
            .. from member in view.Members
               let suitable = SmallShards.MaxMemoryOf(view, member.Shard)
               where suitable is not null && MustBeLowered(view, member, suitable.Value)
               select new LimitServer(member.Reference, OwnValues(view, member.Shard)),
        ]);

    /// <summary>
    /// Whether a shard that is being removed keeps a directive as it is, because the new value is for larger pods.
    /// </summary>
    public static bool Keeps(ClusterView view, int shard, string name) =>
        shard >= view.Spec.Shards
        && SmallShards.LimitOf(view, shard) < (ConfigState.Of(view).SmallestLimit ?? decimal.MaxValue)
        && OwnValues(view, shard).Any(entry => entry.Key == name);

    /// <summary>A value that the container can hold stays if lowering it would evict keys.</summary>
    static bool MustBeLowered(ClusterView view, Member member, long suitable)
    {
        var info = member.Server.Info;
        var present = info.MaxMemory > 0 ? info.MaxMemory : long.MaxValue;
        return present > suitable && !ExistingVolumes.IsUnlimited(view, member)
            && (info.UsedMemory <= suitable || present >= SmallShards.LimitOf(view, member.Shard));
    }

    /// <summary>Returns the directives that depend on the memory limit, with their values for this shard.</summary>
    static List<KeyValuePair<string, string>> OwnValues(ClusterView view, int shard) =>
        view.GetOrCompute<List<KeyValuePair<string, string>>>($"{nameof(LimitSmallServers)} {shard}", view =>
        {
            var cluster = view.Observation.Cluster;
            var own = RedisConfig.Directives(cluster, SmallShards.LimitOf(view, shard));
            var unlimited = RedisConfig.Directives(cluster, memory: null);
            return [.. own.Where(entry => IsSize(entry.Key) && unlimited.GetValueOrDefault(entry.Key) != entry.Value)];
        });

    /// <summary>The memory guard keeps maxmemory-clients current by itself.</summary>
    static bool IsSize(string name) =>
        name is MemoryLimit.Directive or MemoryLimit.Backlog or OutputBufferLimits.Directive;
}

/// <summary>Sets the directives that suit one server's memory limit.</summary>
public sealed record LimitServer(ServerReference Server, IReadOnlyList<KeyValuePair<string, string>> Values) : IStep
{
    /// <summary>Empty, so that no other step for the server delays this one.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("limit-server", Server.Pod);

    public string Description => $"fit the maxmemory of {Server} to its memory limit";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        StepOutcome.Of(
            await context.ExecuteAsync(Server, _ => null, [ServerCommands.ConfigSet(Values)], cancellationToken),
            $"could not {Description}",
            StepOutcome.Done("Configured", $"{Server} has a lower maxmemory than others, as its pod is smaller"));

    public void Project(ProjectedCluster cluster) => cluster.Configure([Server], [.. Values]);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("its pod has less memory than others")];
}
