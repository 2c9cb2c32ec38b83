using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>The little that the guard keeps of a shard from the last pass.</summary>
/// <param name="AppendsOnly">Whether servers keep an append-only file.</param>
/// <param name="Login">The operator's.</param>
/// <param name="Servers">The pods that have an address.</param>
/// <param name="BufferLimit">The bytes of writes at which the master drops a replica; null for no limit.</param>
/// <param name="AwaitsReplica">Whether a replica is missing or not in sync.</param>
/// <param name="Policy">What the spec leaves to the guard.</param>
sealed record GuardedShard(
    bool AppendsOnly,
    RedisCredentials Login,
    IReadOnlyList<GuardedServer> Servers,
    long? BufferLimit,
    bool AwaitsReplica,
    MemoryPolicy Policy)
{
    /// <summary>A smaller master is copied before any buffer can fill.</summary>
    const long LeastMemory = 8 << 20;

    /// <summary>Null if the shard has no limit of any kind, no copy is due, and no client can be stranded.</summary>
    public static GuardedShard? Of(ClusterView view, int shard)
    {
        if (view.Spec.Paused || Credentials.ForOperator(view.Observation.CredentialsSecret) is not { } login)
        {
            return null;
        }

        var pods = view.Observation.PodsOf(shard).Where(pod => pod.Reference is not null).ToList();
        var members = view.MembersOf(shard).ToList();
        var awaitsReplica = view.Spec.ReplicasPerShard > members.Count(member =>
            !member.Pod.IsTerminating && NodeHealth.IsInSyncWithItsShard(view, member));
        var isCopyDue = awaitsReplica && members.Exists(member => member.Server.Info.UsedMemory >= LeastMemory);
        var mayStrand = members.Exists(member => StrandedClients.IsAffected(member.Server.Info));
        var isLimited = MemoryPolicy.Of(view).MaxMemory > 0 || pods.Exists(pod => ForkRoom.LimitOf(pod) is not null);
        if (!isCopyDue && !mayStrand && !isLimited)
        {
            return null;
        }

        var limits = (view.MasterOf(shard) ?? members.Concat(view.Members).FirstOrDefault())?.Server.Config;
        return new GuardedShard(
            RedisConfig.IsAppendOnly(view.Spec),
            login,
            [.. pods.Select(pod => GuardedServer.Of(view, pod))],
            ReadBufferLimit(limits?.GetValueOrDefault(OutputBufferLimits.Directive)),
            awaitsReplica,
            MemoryPolicy.Of(view));
    }

    /// <summary>The smaller of the hard and the soft limit, as a copy may outlast the time of the soft one.</summary>
    static long? ReadBufferLimit(string? limits) => (limits ?? "").Split(' ').Chunk(4)
        .Where(words => words is ["slave" or "replica", _, _, _])
        .SelectMany(words => words[1..3].Select(DirectiveText.Amount))
        .Where(bytes => bytes > 0)
        .Min();
}
