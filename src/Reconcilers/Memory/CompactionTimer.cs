namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Decides when fragmentation has reduced a shard's capacity for so long that a server should be replaced; a full sync
/// yields a compact copy. The delay grows with each replacement, in case new servers fragment again.
/// </summary>
public sealed class CompactionTimer
{
    /// <summary>
    /// How many more times the delay before replacing a fragmented server is multiplied if the server has
    /// <c>activedefrag</c> on, as it will probably recover by itself.
    /// </summary>
    const int DefragmentingSteps = 2;

    static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(30);
    static readonly TimeSpan LongestDelay = TimeSpan.FromDays(1);

    readonly SortedDictionary<string, PodHistory> _pods = new(StringComparer.Ordinal);

    /// <summary>Records the server's latest poll, and returns whether the server should be replaced now.</summary>
    /// <param name="isLowered">Whether the maxmemory of the server's shard is lowered.</param>
    /// <remarks>
    /// A server stays due while it is fragmented. Each step of a compaction frees some memory, so maxmemory may rise
    /// for a moment, and the shard would otherwise be left with one fragmented server that keeps lowering it.
    /// </remarks>
    public bool Update(MemoryTracker server, bool isFragmented, bool isLowered)
    {
        var isHarmful = isFragmented && isLowered;
        var (now, process) = (server.AnsweredAt!.Value, server.Info.RunId);
        var pod = _pods.GetValueOrDefault(server.Pod) ?? new(process);
        if (pod.Process != process)
        {
            pod = new(process) { Replacements = pod.Replacements + (pod.IsDue ? 1 : 0), HarmfulAt = pod.HarmfulAt };
        }

        var replacements = !isHarmful && now - pod.HarmfulAt > LongestDelay ? 0 : pod.Replacements;
        var steps = replacements + (Defragmentation.IsOn(server.Settings) ? DefragmentingSteps : 0);
        var delay = Backoff.Delay(FirstDelay, LongestDelay, steps, factor: 4);
        var since = isHarmful ? pod.Since ?? now : (TimeSpan?)null;
        _pods[server.Pod] = pod = pod with
        {
            Replacements = replacements,
            Since = since,
            HarmfulAt = isHarmful ? now : pod.HarmfulAt,
            IsDue = (isFragmented && pod.IsDue) || now - since >= delay,
        };
        return pod.IsDue;
    }

    sealed record PodHistory(string Process)
    {
        public int Replacements { get; init; }

        /// <summary>
        /// Since when this process's fragmentation has kept the shard's maxmemory lowered; null if it does not.
        /// </summary>
        public TimeSpan? Since { get; init; }

        /// <summary>When the fragmentation of any process in this pod last kept maxmemory lowered.</summary>
        public TimeSpan HarmfulAt { get; init; }

        public bool IsDue { get; init; }
    }
}
