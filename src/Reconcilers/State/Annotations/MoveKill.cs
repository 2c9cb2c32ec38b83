namespace Slotwise.Reconcilers.State;

/// <summary>
/// The annotation on a shard of which a server was OOM-killed or crashed while slots moved. The move may have been the
/// cause, so it is not simply repeated (law 26).
/// </summary>
/// <param name="At">When the server exited, by its node's clock.</param>
/// <param name="Count">How many attempts to move slots have ended like that.</param>
/// <param name="Shards">The number of shards that the move was for.</param>
/// <param name="Limit">The server's memory limit in bytes; 0 for none.</param>
/// <param name="HasRecovered">Whether the shard's replicas have been in sync since.</param>
public sealed record MoveKill(
    DateTimeOffset At, string Pod, int Count, int Shards, long Limit, string Image, bool HasRecovered)
{
    public static readonly Annotation<MoveKill> Annotation =
        new("slotwise.dev/move-kill", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    /// <summary>The exit codes of SIGILL, SIGABRT, SIGBUS, SIGFPE and SIGSEGV, with which a server crashes.</summary>
    static readonly int[] CrashCodes = [132, 134, 135, 136, 139];

    /// <summary>Returns the shard's last kill during a move, even if no annotation records it yet.</summary>
    public static MoveKill? Of(ClusterView view, int shard)
    {
        var recorded = Annotation.Read(view.StatefulSet(shard));
        var killed = (
            from pod in view.Observation.PodsOf(shard)
            where pod.LastExit is { } exit && (OomKill.Is(exit) || CrashCodes.Contains(exit.ExitCode))
                && exit.FinishedAt >= SlotOperation.Annotation.Read(view.StatefulSet(0))?.Start
                && !(exit.FinishedAt < recorded?.At.AddSeconds(1))
            select pod).MaxBy(pod => pod.LastExit!.FinishedAt);
        if (killed is null)
        {
            return recorded;
        }

        // No slot has moved since the recorded kill unless the shard has recovered, so this is the same incident.
        var earlier = recorded is not null && recorded.MayRecur(view, shard) ? recorded.CountFor(view) : 0;
        return new(
            killed.LastExit!.FinishedAt!.Value,
            killed.Name,
            recorded is { HasRecovered: false } ? Math.Max(1, earlier) : earlier + 1,
            view.Spec.Shards,
            ForkHeadroom.LimitOf(killed) ?? 0,
            killed.Image ?? "",
            HasRecovered: false);
    }

    /// <summary>Whether the cause may remain: some pod of the shard has the same image and no more memory.</summary>
    public bool MayRecur(ClusterView view, int shard) => view.Observation.PodsOf(shard).Any(pod =>
        pod.Image == Image && (ForkHeadroom.LimitOf(pod) is not { } limit ? Limit == 0 : limit <= Limit));

    /// <summary>Returns the kills that count for the present move. For another, such as a revert, one does.</summary>
    public int CountFor(ClusterView view) => view.Spec.Shards == Shards ? Count : 1;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'} {Pod} {Count} {Shards} {Limit} {Image} "
        + $"{(HasRecovered ? "recovered" : "recovering")}");

    static MoveKill? Parse(string text) =>
        text.Split(' ') is [var time, var pod, var count, var shards, var limit, var image, var state]
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
        && int.TryParse(count, CultureInfo.InvariantCulture, out var kills)
        && int.TryParse(shards, CultureInfo.InvariantCulture, out var wanted)
        && long.TryParse(limit, CultureInfo.InvariantCulture, out var bytes)
            ? new(at, pod, kills, wanted, bytes, image, HasRecovered: state == "recovered")
            : null;
}
