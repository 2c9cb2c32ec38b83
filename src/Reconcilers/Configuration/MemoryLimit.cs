using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Decides whether masters may get a new <c>maxmemory</c>. A value below their usage would evict keys or reject writes
/// at once. The replication backlog counts towards <c>maxmemory</c>, and is allocated only as clients write.
/// </summary>
public static class MemoryLimit
{
    public const string Directive = "maxmemory";
    public const string Backlog = "repl-backlog-size";

    /// <summary>
    /// Returns <c>maxmemory</c> and any custom <c>repl-backlog-size</c> while they are unsafe to set on running
    /// servers; otherwise nothing.
    /// </summary>
    public static IReadOnlyList<string> Postponed(ClusterView view)
    {
        var isUnsafe = RefuseMaxMemory(view) is not null
            || MayShrinkUnreachableShard(view)
            || ExistingVolumes.AwaitMaster(view);
        if (!isUnsafe)
        {
            return [];
        }

        return HasCustomBacklog(view.Spec) ? [Directive, Backlog] : [Directive];
    }

    /// <summary>Returns why servers may not get the desired <c>maxmemory</c>; null if they may.</summary>
    public static Refusal? RefuseMaxMemory(ClusterView view) => RefuseAboveLimit(view) ?? Refuse(
        view,
        ConfigState.Of(view).Wanted,
        source: "the memory limit of the smallest pod (its own or a LimitRange's)",
        consequence: "maxmemory stays as it is");

    /// <summary>
    /// Adjusts the directives for the servers of a new cluster. On <see cref="ExistingVolumes"/>, they start with
    /// <c>maxmemory 0</c>. If the user's <c>maxmemory</c> is above the pods' memory limit, they start with the value
    /// derived from that limit, except on kept volumes, where that might evict keys.
    /// </summary>
    public static SortedDictionary<string, string> ForNewServers(
        ClusterView view, SortedDictionary<string, string> directives)
    {
        if (view.Observation.WasFormed)
        {
            return directives;
        }

        var exceededLimit = FindExceededLimit(view);
        if (exceededLimit is null && ExistingVolumes.Exist(view) && !view.AllowsEviction)
        {
            directives[Directive] = "0";
        }
        else if (exceededLimit is not null && !ExistingVolumes.Exist(view))
        {
            directives[Directive] = $"{RedisConfig.MaxMemory(view.Spec, exceededLimit)}";
        }

        return directives;
    }

    /// <summary>
    /// Returns a warning if servers already run with a <c>maxmemory</c> above their limit; else null.
    /// </summary>
    public static string? WarnAboveLimit(ClusterView view) =>
        FindExceededLimit(view) is { } limit && view.Members.Count > 0 && IsAlreadyApplied(view, limit)
            ? Describe(view, limit, consequence: "")
            : null;

    /// <summary>
    /// Refuses a <c>maxmemory</c> above the pods' memory limit. A value that servers already have is exempt, so that an
    /// operator upgrade does not make a working cluster fail.
    /// </summary>
    static Refusal? RefuseAboveLimit(ClusterView view) =>
        FindExceededLimit(view) is { } limit && !IsAlreadyApplied(view, limit)
            ? new Refusal("MaxMemoryAboveLimit", Describe(view, limit, ", so servers do not get this value"))
            : null;

    /// <summary>
    /// Returns the pods' memory limit if the <c>maxmemory</c> in <c>spec.config</c> exceeds it; otherwise null. A
    /// <c>maxmemory</c> that the operator computes never does.
    /// </summary>
    static decimal? FindExceededLimit(ClusterView view) =>
        view.Spec.Config.Keys.Contains(Directive, StringComparer.OrdinalIgnoreCase)
        && InvalidSpec.Of(view).Count == 0
        && (RedisConfig.MemoryLimit(view.Spec.Resources) ?? FindImposedLimit(view)) is > 0 and var limit
        && DirectiveValues.ParseBytes(ConfigState.Of(view).Wanted[Directive]) is { } wanted
        && (wanted == 0 || wanted > limit)
            ? limit
            : null;

    /// <summary>
    /// Returns the smallest memory limit that admission, such as a LimitRange, added to a Redis pod whose template has
    /// none.
    /// </summary>
    static decimal? FindImposedLimit(ClusterView view) => (
        from pod in view.Observation.Pods
        let template = view.StatefulSet(pod.Shard)?.Spec?.Template
        where template is not null
            && PodTemplates.StampOf(template.Metadata) == PodTemplates.StampOf(pod.Pod.Metadata)
            && RedisConfig.MemoryLimit(PodTemplates.RedisOf(template)?.Resources) is null
        select LimitOf(pod)).Min();

    public static decimal? LimitOf(PodObservation pod) => RedisConfig.MemoryLimit(
        pod.Pod.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer)?.Resources);

    static string Describe(ClusterView view, decimal limit, string consequence)
    {
        var value = ConfigState.Of(view).Wanted[Directive];
        var meaning = DirectiveValues.ParseBytes(value) is > 0 and var wanted ? ByteText.Of(wanted) : "no limit";
        var source = RedisConfig.MemoryLimit(view.Spec.Resources) is null ? " (by a LimitRange or a webhook)" : "";
        return $"spec.config.maxmemory is {value} ({meaning}), "
            + $"but the memory limit of a pod is {ByteText.Of((long)limit)}{source}: "
            + $"the kernel would kill a server before it evicts a key or refuses a write{consequence}. "
            + $"Remove it, and maxmemory is {ByteText.Of(RedisConfig.MaxMemory(view.Spec, limit)!.Value)}, "
            + "or raise spec.resources.limits.memory";
    }

    /// <summary>Whether all pods have this memory limit, and all servers the spec's <c>maxmemory</c>.</summary>
    static bool IsAlreadyApplied(ClusterView view, decimal limit) =>
        view.Observation.Pods.All(pod => LimitOf(pod) == limit)
        && !ConfigState.Of(view).Changes().Any(change => change.Name == Directive);

    /// <summary>Returns a refusal if a master's keys would not fit under these directives; otherwise null.</summary>
    /// <param name="source">For the message: the setting that leads to the directives.</param>
    /// <param name="consequence">For the message: what the operator does not do as a result.</param>
    public static Refusal? Refuse(
        ClusterView view,
        IReadOnlyDictionary<string, string> directives,
        string source,
        string consequence)
    {
        var value = directives.GetValueOrDefault(Directive) ?? "";
        var mayHaveKeys = view.Observation.WasFormed || ExistingVolumes.Exist(view);
        if (!mayHaveKeys || view.AllowsEviction || DirectiveValues.ParseBytes(value) is not (> 0 and var wanted))
        {
            return null;
        }

        // While slots leave a master, do not stop at the first moment at which its keys fit: it would be full at once.
        var isSpreading = view.SurplusShards is [] && SlotOperation.Annotation.IsOn(view.StatefulSet(0));
        var usable = isSpreading ? wanted / 100 * (100 - MemoryHeadroom.ReservedPercent) : wanted;
        var tooFull =
            from master in view.Masters
            let info = master.Server.Info
            let needed = info.UsedMemory + Math.Max(0, BacklogOf(view, directives) - info.BacklogMemory)
            let isTooFull =
                ExistingVolumes.IsUnlimited(view, master) ? ExistingVolumes.KeysExceed(master, wanted) : needed > usable
            where master.Server.HoldsKeys && isTooFull && ReducesKeyMemory(view, master, directives)
            select master;
        if (tooFull.MaxBy(master => master.Server.Info.UsedMemory) is not { } fullest)
        {
            return null;
        }

        var key = view.Observation.Key;
        var backlog = BacklogOf(view, directives) is > 0 and var bytes
            ? $", of which spec.config.{Backlog} would take {ByteText.Of(bytes)}"
            : "";
        return new Refusal(
            "InsufficientMemory",
            $"{fullest} uses {ByteText.Of(fullest.Server.Info.UsedMemory)}, "
            + $"but {source} would set its maxmemory to {ByteText.Of(wanted)}{backlog}: {consequence}. "
            + "Raise spec.resources.limits.memory, or accept that keys are evicted or writes refused with "
            + $"kubectl annotate rediscluster.redis.slotwise.dev {key.Name} -n {key.Namespace} "
            + $"{RedisClusterAnnotations.AllowEviction}=true");
    }

    /// <summary>
    /// Whether the desired <c>maxmemory</c> leaves less memory for keys while a master is unresponsive. That master may
    /// be the fullest, and its replica would evict keys once promoted.
    /// </summary>
    static bool MayShrinkUnreachableShard(ClusterView view) =>
        view is { Observation.WasFormed: true, AllowsEviction: false }
        && ConfigState.Of(view) is { MaxMemory: > 0 } config
        && Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards).Any(shard =>
            view.MasterOf(shard) is null
            && view.StatefulSet(shard) is { } set
            && MemberAnnotation.ReadAll(set).Count > 0)
        && view.Members.Any(member => ReducesKeyMemory(view, member, config.Wanted));

    /// <summary>Whether these directives lower the server's <c>maxmemory</c> minus its replication backlog.</summary>
    static bool ReducesKeyMemory(ClusterView view, Member member, IReadOnlyDictionary<string, string> directives)
    {
        var present = member.Server.Info.MaxMemory;
        var wanted = DirectiveValues.ParseBytes(directives[Directive]);
        return present == 0 || present - BacklogOf(view, member.Server.Config) > wanted - BacklogOf(view, directives);
    }

    /// <summary>
    /// Whether the user has set <c>repl-backlog-size</c>, so that it must be subtracted from the memory for keys. The
    /// default backlog is too small to matter, and none exists without replicas.
    /// </summary>
    static bool HasCustomBacklog(RedisClusterSpec spec) =>
        spec.ReplicasPerShard > 0 && spec.Config.Keys.Contains(Backlog, StringComparer.OrdinalIgnoreCase);

    static long BacklogOf(ClusterView view, IReadOnlyDictionary<string, string> directives) =>
        HasCustomBacklog(view.Spec) ? DirectiveValues.ParseBytes(directives.GetValueOrDefault(Backlog) ?? "") ?? 0 : 0;
}
