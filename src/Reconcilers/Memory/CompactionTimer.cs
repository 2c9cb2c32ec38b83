namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Decides when fragmentation has cost a shard its capacity for so long that a server should be replaced by a fresh
/// copy. The delay grows with each replacement, in case copies do not stay compact.
/// </summary>
public sealed class CompactionTimer
{
    const int Backoff = 4;

    /// <summary>A server that defragments will probably succeed, so its backoff is so many steps ahead.</summary>
    const int DefragmentingSteps = 2;

    static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(30);
    static readonly TimeSpan LongestDelay = TimeSpan.FromDays(1);

    readonly SortedDictionary<string, PodHistory> _pods = new(StringComparer.Ordinal);

    /// <summary>Whether the server should be replaced now.</summary>
    /// <param name="server">A server that has just answered.</param>
    /// <param name="isHarmful">Whether it is fragmented, and its shard has a lower maxmemory.</param>
    public bool Follow(ServerTrack server, bool isHarmful)
    {
        var (now, process) = (server.AnsweredAt!.Value, server.Info.RunId);
        var pod = _pods.GetValueOrDefault(server.Pod) ?? new(process);
        if (pod.Process != process)
        {
            pod = new(process) { Replacements = pod.Replacements + (pod.IsDue ? 1 : 0), HarmfulAt = pod.HarmfulAt };
        }

        var replacements = !isHarmful && now - pod.HarmfulAt > LongestDelay ? 0 : pod.Replacements;
        var steps = replacements + (Defragmentation.IsOn(server.Settings) ? DefragmentingSteps : 0);
        var delay = Math.Min(FirstDelay.TotalSeconds * Math.Pow(Backoff, steps), LongestDelay.TotalSeconds);
        var since = isHarmful ? pod.Since ?? now : (TimeSpan?)null;
        _pods[server.Pod] = pod = pod with
        {
            Replacements = replacements,
            Since = since,
            HarmfulAt = isHarmful ? now : pod.HarmfulAt,
            IsDue = (now - since)?.TotalSeconds >= delay,
        };
        return pod.IsDue;
    }

    sealed record PodHistory(string Process)
    {
        public int Replacements { get; init; }

        /// <summary>Since when this process is harmful without a break; null if it is not.</summary>
        public TimeSpan? Since { get; init; }

        /// <summary>When a process of the pod was last harmful.</summary>
        public TimeSpan HarmfulAt { get; init; }

        public bool IsDue { get; init; }
    }
}
