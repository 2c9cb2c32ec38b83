namespace Slotwise.Tools.Status;

/// <summary>A cluster's state in plain text: for logs, pipes and scripts.</summary>
static class ClusterText
{
    static readonly string[] ConditionOrder = ["Ready", "Reconciling", "Stalled", "SlotsCovered", "ReplicasInSync", "Balanced", "QuorumSafe"];

    /// <summary>The conditions that describe the state better than Ready does, when they are True.</summary>
    static readonly string[] TellingConditions = ["Stalled", "Reconciling"];

    /// <summary>Summarizes the spec in one line.</summary>
    public static string Headline(ClusterPicture picture)
    {
        var name = NamespacedName.Of(picture.Resource);
        var replicas = picture.Spec.ReplicasPerShard;
        var state = picture.IsDeleting ? ", being deleted" : picture.Spec.Paused ? ", paused" : "";
        var shape = $"{Count(picture.Spec.Shards, "shard")} with {Count(replicas, "replica")}";
        return $"{name}: {shape}{(picture.Spec.Shards == 1 ? "" : " each")}, {picture.Spec.Image}{state}";
    }

    /// <summary>Summarizes the progress in one line, which changes while a cluster forms.</summary>
    public static string Progress(ClusterPicture picture)
    {
        if (picture.Moves?.TimeLeft is not null && picture.Condition("Stalled") is not { Status: "True" })
        {
            // While slots move, the rest of the operator's message repeats these figures.
            return $"slots moved {Moves(picture)}: {State(picture).Split(": ")[0]}";
        }

        List<string> parts =
            [Of("pods ready", picture.ReadyPods, picture.WantedPods), Of("slots", picture.Slots, SlotSet.SlotCount)];
        if (!picture.IsRedisHidden && picture.WantedReplicas > 0)
        {
            parts.Add(Of("in sync", picture.ReplicasInSync, picture.WantedReplicas));
        }

        if (Moves(picture) is { } moves)
        {
            parts.Add($"slots moved {moves}");
        }

        return $"{string.Join(", ", parts)}: {State(picture)}";
    }

    /// <summary>How far slots have moved, how fast, and how long it will take; null while none move.</summary>
    public static string? Moves(ClusterPicture picture) => picture.Moves switch
    {
        null => picture.SlotsToMove is { } left ? $"({left} left)" : null,
        { SlotsPerSecond: null } moves => Fraction(moves),
        { TimeLeft: { } left } moves => $"{Fraction(moves)}, {moves.SlotsPerSecond:0}/s, {Duration(left)} left",
        var moves => $"{Fraction(moves)}, none moves at the moment",
    };

    public static V1Condition? FindTelling(ClusterPicture picture) =>
        TellingConditions.Select(picture.Condition).FirstOrDefault(condition => condition is { Status: "True" });

    /// <summary>What the operator says that it does or waits for.</summary>
    public static string State(ClusterPicture picture)
    {
        if (picture.IsReady)
        {
            return picture.Condition("Stalled") is { Status: "True" } stalled
                ? $"stalled: {Words(stalled)}"
                : "ready";
        }

        if (picture.Resource.Status is null or { ObservedGeneration: < 0 })
        {
            return UsualStart.Covers(picture.Age)
                ? "waiting for the operator"
                : "not looked at by the operator yet (is it running?)";
        }

        if (picture.Resource.Status.ObservedGeneration != picture.Resource.Metadata.Generation)
        {
            return "awaiting the operator";
        }

        if (FindTelling(picture) is { } telling)
        {
            return Words(telling);
        }

        return picture.Condition("Ready") is { } ready ? Words(ready) : "not ready";
    }

    /// <summary>The conditions, a line each, in the order in which they matter.</summary>
    public static IReadOnlyList<(V1Condition Condition, string Line)> Conditions(ClusterPicture picture)
    {
        var conditions = picture.Resource.Status?.Conditions ?? [];
        var width = conditions.Select(condition => condition.Type.Length).DefaultIfEmpty().Max();
        return
        [
            .. from condition in conditions
               orderby (uint)Array.IndexOf(ConditionOrder, condition.Type), condition.Type
               let value = condition.Status switch { "True" => "yes", "False" => "no", _ => "?" }
               select (condition, $"{condition.Type.PadRight(width)}  {value,-3}  {Words(condition)}".TrimEnd()),
        ];
    }

    /// <summary>Lists the pods that cannot start, and any memory skew between shards, one per line.</summary>
    public static IReadOnlyList<string> Troubles(ClusterPicture picture) =>
    [
        .. from pod in picture.Pods where pod.Trouble is not null select $"{pod.Name}: {pod.Trouble}",
        .. picture is { IsReady: true, Skew: { IsNotable: true } skew } ? [skew.InBytes] : Array.Empty<string>(),
    ];

    public static string Table(ClusterPicture picture, int width) =>
        TextLayout.Table([ShardRow.Headings, .. ShardRow.BuildAll(picture).Select(row => row.Cells)], width);

    /// <summary>Formats the complete state.</summary>
    public static string Full(ClusterPicture picture, int? width = null)
    {
        var details = Conditions(picture).Select(condition => condition.Line).Concat(Troubles(picture)).Select(line => $"  {line}\n");
        var notice = picture.IsRedisHidden ? $"{NotReachable}\n" : "";
        return TextLayout.Wrap($"{Headline(picture)}\n{Progress(picture)}\n\n{string.Concat(details)}\n", width)
            + Table(picture, width ?? TextLayout.Standard)
            + TextLayout.Wrap(notice, width);
    }

    /// <summary>Explains why some table cells are empty.</summary>
    public const string NotReachable = "No server answers from here, so this is the operator's last report.";

    static string Words(V1Condition condition) => string.IsNullOrEmpty(condition.Message) ? condition.Reason ?? "" : condition.Message;

    static string Fraction(MoveProgress moves) => $"{moves.Moved}/{moves.Moved + moves.Remaining}";

    static string Duration(TimeSpan time) => time switch
    {
        { TotalSeconds: < 100 } => $"{Math.Ceiling(time.TotalSeconds):0} s",
        { TotalMinutes: < 100 } => $"{Math.Ceiling(time.TotalMinutes):0} min",
        _ => $"{time.TotalHours:0.0} h",
    };

    static string Of(string what, int have, int want) => $"{what} {have}/{want}";

    static string Count(int count, string what) =>
        count == 0 ? $"no {what}s" : Plural.Of(count, what);
}
