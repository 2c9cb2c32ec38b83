namespace Slotwise.Reconcilers.State;

/// <summary>
/// The annotation on a pod whose volume was full: <c>RUN-ID [TIME [REFUSALS REWRITES BASE]]</c>. A partial write
/// leaves zeros in the append-only file. The server keeps running, but could not load the file past those zeros.
/// </summary>
/// <param name="RunId">The server's run_id. A later process has loaded the file, so it needs no repair.</param>
/// <param name="RequestedAt">When the operator last requested a rewrite of the file.</param>
/// <param name="Counts">The server's counters at that request; null if the volume has been full since.</param>
public sealed record AofRepair(
    string RunId, DateTimeOffset? RequestedAt, (long Refusals, long Rewrites, long BaseSize)? Counts)
{
    public static readonly Annotation<AofRepair> Annotation =
        new("slotwise.dev/aof-repair", StoredOn.Pod, Lasts.WithObject, Codecs.Of(Parse));

    public static AofRepair? Of(Member member) =>
        Annotation.Read(member.Pod.Pod) is { } repair && repair.RunId == member.Server.Info.RunId ? repair : null;

    /// <summary>
    /// Whether the append-only file needs a rewrite: the volume was full, and no rewrite that began later has
    /// succeeded. The count of refused commands also reveals a volume that was full only between two reconciles, or
    /// under an earlier release. A rewrite that was killed to free memory reports no error: only the unchanged base
    /// size shows it.
    /// </summary>
    public static bool IsDue(ClusterView view, Member member)
    {
        var info = member.Server.Info;
        if (view.Spec.Storage is null || !info.IsAofEnabled)
        {
            return false;
        }

        return member.Server.Volume == VolumeLevel.Full || Of(member) switch
        {
            null => info.DiskErrorRejections > 0,
            { Counts: var (refusals, rewrites, baseSize) } =>
                WasFullAgain(refusals) || !HasRewritten(rewrites, baseSize),
            _ => true,
        };

        bool WasFullAgain(long refusals) => info.DiskErrorRejections != refusals;

        bool HasRewritten(long rewrites, long baseSize) =>
            info.AofRewrites > rewrites && !WasKilled(baseSize) && !info.IsAofBehind && info.IsAofRewriteOk;

        bool WasKilled(long baseSize) => info.AofBaseSize == baseSize && info.AofSize > baseSize;
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{RunId} {RequestedAt?.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'} "
        + $"{Counts?.Refusals} {Counts?.Rewrites} {Counts?.BaseSize}").TrimEnd();

    static AofRepair? Parse(string text) => text.Split(' ') switch
    {
        [var runId] => new(runId, null, null),
        [var runId, var time] => new(runId, ParseTime(time), null),
        [var runId, var time, var first, var second, var third]
            when long.TryParse(first, out var refusals)
                && long.TryParse(second, out var rewrites)
                && long.TryParse(third, out var baseSize) =>
            new(runId, ParseTime(time), (refusals, rewrites, baseSize)),
        _ => null,
    };

    static DateTimeOffset? ParseTime(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : null;
}
