using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>What the spec leaves to the memory guard.</summary>
/// <param name="MaxMemory">The maxmemory in redis.conf, which has passed the reconcile's checks; 0 for none.</param>
/// <param name="Given">The names in spec.config, in lower case.</param>
public sealed record MemoryPolicy(long MaxMemory, IReadOnlyCollection<string> Given)
{
    const string Directive = "maxmemory";

    /// <summary>A server whose policy lets it evict a smaller part of its keys would soon refuse writes.</summary>
    const double LeastEvictable = 0.25;

    public static MemoryPolicy Of(ClusterView view) => view.GetOrDerive(nameof(MemoryPolicy), view =>
    {
        var file = RedisConfig.Parse(view.ConfigMap?.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey) ?? "");
        return new MemoryPolicy(
            DirectiveText.Amount(file.GetValueOrDefault(Directive, "")) ?? 0,
            [.. view.Spec.Config.Keys.Select(name => name.ToLowerInvariant())]);
    });

    /// <summary>Whether the guard gives a server another value, which a reconcile must not undo.</summary>
    /// <param name="view">What was observed.</param>
    /// <param name="member">The server.</param>
    /// <param name="name">A directive.</param>
    /// <param name="value">The value that the spec gives it.</param>
    public static bool Overrides(ClusterView view, Member member, string name, string value) => name switch
    {
        MemoryDefaults.Clients => ForkRoom.LimitOf(member.Pod) is not null && !Of(view).Given.Contains(name),
        SocketReport.PeersDirective => SocketReport.IsIn(member.Server.Config),

        // This is derived from the servers alone, so that a new operator keeps what the previous one has set.
        Directive when DirectiveText.Amount(value) is { } wanted && member.Server.Info.MaxMemory is > 0 and var present
            && (present < wanted || wanted == 0) =>
            IsPressed(view, member.Shard, wanted) || IsPressed(view, member.Shard, Of(view).MaxMemory),
        _ => false,
    };

    /// <summary>
    /// The level from which the master's maxmemory is lowered. Evicting comes before throttling. Refusing writes comes
    /// after it, and so does overriding a maxmemory in spec.config.
    /// </summary>
    public long LowersFrom(RedisInfo master, MemoryLevels levels) =>
        master.EvictablePart < LeastEvictable || Given.Contains(Directive) ? levels.Refuse : levels.Evict;

    static bool IsPressed(ClusterView view, int shard, long maxMemory) => view.MembersOf(shard).Any(member =>
        ForkRoom.LimitOf(member.Pod) is { } limit
        && member.Server.Memory.Lasting > Of(view).LowersFrom(member.Server.Info, new(limit, maxMemory)));
}
