using Slotwise.Reconcilers.Memory;
using Slotwise.Redis.Sizes;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds fragmentation, socket buffers and cached scripts that take a server's headroom.</summary>
static class MemoryOverheadCheck
{
    public static Finding? Evaluate(ClusterView view, Member member, ServerFacts facts)
    {
        if (ForkHeadroom.LimitOf(member.Pod) is not { } limit)
        {
            return null;
        }

        var levels = new MemoryLevels(limit, MemoryPolicy.Of(view).MaxMemory);
        var use = SocketReport.UseOf(facts.Info, facts.Config);
        var (bytes, consumer, remedy) = new[]
        {
            (use.Fragmentation, "fragmentation takes", FindRemedy(view.Spec, facts)),
            (use.Sockets, "socket buffers take", "find the clients that do not read their replies, and restart them"),
            (use.Scripts, "cached scripts take", "pass values as arguments, and generate no script for each call"),
        }.MaxBy(one => one.Item1);
        if (bytes < levels.ReportFrom || !levels.WouldNeed(use, bytes))
        {
            return null;
        }

        var isLowered = member.Server.IsMaster && use.SteadyState > levels.EvictFrom
            && facts.Info.MaxMemory > 0 && facts.Info.MaxMemory < levels.MaxMemory;
        var isRefusing = facts.Increase("errorstat_OOM") > 0;
        var effect = isLowered ? $", so its maxmemory is lowered to {ByteText.Of(facts.Info.MaxMemory)}" : "";
        return new(
            isRefusing ? Urgency.Critical : Urgency.Warning,
            MemoryUseCheck.Name,
            $"{consumer} {ByteText.Of(bytes)} of the {ByteText.Of(levels.Headroom)} that {member} has free when it is "
            + $"full{effect}{(isRefusing ? "; it refuses writes with OOM" : "")}",
            remedy);
    }

    static string FindRemedy(RedisClusterSpec spec, ServerFacts facts) =>
        Defragmentation.IsOn(facts.Config) ? "wait, as it is defragmenting. If this lasts, lower spec.maxMemoryPercent"
        : KnownBugs.FindDefragmentationCrash(facts.Info) is null
            && spec.Config.Keys.Contains(Defragmentation.Directive, StringComparer.OrdinalIgnoreCase)
            ? $"remove {Defragmentation.Directive} from spec.config, so that it can defragment"
        : spec.ReplicasPerShard == 0
            ? "it does not defragment: set spec.replicasPerShard to 1, so that a fresh copy can replace it"
        : "it does not defragment, so the operator replaces it by a fresh copy once it loses capacity. A restart of "
            + "the cluster does the same now";
}
