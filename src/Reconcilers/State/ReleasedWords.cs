namespace Slotwise.Reconcilers.State;

/// <summary>
/// The only place that takes facts from our own sentences. Pods keep the scripts of the release that made them, and
/// releases have stored the result of a promotion as a sentence. So these words must never change.
/// </summary>
public static class ReleasedWords
{
    /// <summary>Of a gate that has files, and has waited for minutes. Its node id ends the message.</summary>
    public const string OffersVolume = "start from this volume";

    /// <summary>Of a gate whose file lacks only its last second, unless the master was replaced.</summary>
    public const string FearsTakeover = "a replica may have taken over";

    /// <summary>Of a gate whose files are damaged. The file begins the message, and its node id ends it.</summary>
    public const string AwaitsRepair = "or for a repair of node ";

    /// <summary>Of such a gate, if a repaired file would not fit.</summary>
    public const string LacksRoom = "no room for a repair";

    /// <summary>Of a promotion that lost nothing.</summary>
    public const string Arrived = "every write has arrived";

    /// <summary>Of a promotion where no operator keeps the source closed.</summary>
    public const string Guarded = "while spec.follow stands";

    /// <summary>Of a promotion, before what the preflight had remarked on.</summary>
    public const string LeftToDo = "; left to do at that time: ";

    /// <summary>Null unless the pod's gate offers to start from its volume.</summary>
    public static VolumeOffer? OfferOf(PodObservation pod)
    {
        if (pod.WhyNoAnswer is not { } message || !Says(message, OffersVolume))
        {
            return null;
        }

        return new(NodeId.TryParse(message.Split('=')[^1], out var id) ? id : null, Says(message, FearsTakeover));
    }

    /// <summary>Null unless the pod's gate waits because a file is damaged.</summary>
    public static FileDamage? DamageOf(PodObservation pod) =>
        pod is { IsAtGate: true, WhyNoAnswer: { } said }
        && said.Split(AwaitsRepair) is [var start, var end]
        && NodeId.TryParse(end, out var id)
            ? new(start.Split(' ')[0], id, Says(said, LacksRoom))
            : null;

    /// <summary>The programs for lack of which start.sh has ended.</summary>
    public static string[] ProgramsLackedIn(string lastWords) =>
        lastWords.Split("start: the image lacks ", 2) is [_, var rest] ? rest.Split('\n')[0].Split(',') : [];

    /// <summary>What start.sh found wrong with the modules; null if it did not end for that.</summary>
    public static string? ModuleComplaintOf(PodObservation pod) =>
        pod.LastEnd?.Message?.Split("start: spec.modules: ") is [_, .., var complaint] ? complaint.Trim() : null;

    public static PromotionResult ResultOf(WriteRecord record) => new(
        IsClean: !record.WasForced && Says(record.Result, Arrived) && !Says(record.Result, LeftToDo),
        GuardsSource: Says(record.Result, Guarded));

    static bool Says(string? message, string words) => message?.Contains(words, StringComparison.Ordinal) == true;
}

/// <summary>A gate asks for permission to start this node from its volume.</summary>
public sealed record VolumeOffer(NodeId? Node, bool FearsTakeover);

/// <summary>A gate holds this node back, as a file is damaged and no master of its shard answers.</summary>
public sealed record FileDamage(string File, NodeId Node, bool LacksRoom)
{
    public bool IsOfTable => Path.GetFileName(File) == "nodes.conf";
}

/// <summary>The facts in <see cref="WriteRecord.Result"/>.</summary>
/// <param name="IsClean">Whether no write was lost, and the user has nothing left to do.</param>
/// <param name="GuardsSource">Whether only the follower keeps the former source read-only.</param>
public sealed record PromotionResult(bool IsClean, bool GuardsSource);
