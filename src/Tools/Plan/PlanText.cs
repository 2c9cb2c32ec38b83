using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>Formats the output of <c>slotwise plan</c> as text.</summary>
static class PlanText
{
    public static string Of(NamespacedName cluster, Forecast forecast)
    {
        var width = $"{forecast.Actions.Count}".Length;
        string[][] parts =
        [
            Section(
                "The operator waits already, and this plan assumes that the wait ends:",
                forecast.CurrentWaits.Select(wait => $"{wait.Reason}: {wait.Message}")),
            Section($"For {cluster} the operator would:", forecast.Actions.Select((action, index) => $"{$"{index + 1}".PadLeft(width)}. {Describe(action)}")),
            Section("It would then wait:", forecast.RemainingWaits.Select(wait => $"{wait.Reason}: {wait.Message}")),
            Section($"Refused for {cluster}:", forecast.Refusals.Select(refusal => $"{refusal.Reason}: {refusal.Message}")),
            Section(
                "So these slots stay:",
                forecast.RefusedMoves.Select(
                    move => $"{Plural.WithSeparators(move.Size.Slots, "slot")} from shard {move.From} "
                        + $"to shard {move.To}: {Describe(move)}")),
            forecast.Actions.Count > 0 ? [Summarize(forecast), DescribeDuration(forecast)] : [],
            forecast is { HasWork: false, Refusals.Count: 0 } ? [$"Nothing to do for {cluster}."] : [],
            Section("Missing, so create these or correct the spec:", forecast.Missing.Select(DescribeMissing)),
            [.. forecast.Remarks],
        ];
        return string.Join("\n", parts.Where(lines => lines.Length > 0).Select(lines => string.Concat(lines.Select(line => $"{line}\n"))));
    }

    static string[] Section(string heading, IEnumerable<string> lines) =>
        lines.Select(line => $"  {line.ReplaceLineEndings(" ")}").ToList() is { Count: > 0 } indented ? [heading, .. indented] : [];

    static string DescribeMissing(SpecReference reference) => $"{reference.Field}: {reference.Kind} {reference.Name} "
        + (reference.Key is null ? "does not exist" : $"has no key {reference.Key}");

    static string Describe(ForecastAction action) => $"{action.Text}{(action.Move is { } move ? $": {Describe(move)}" : "")} ({action.Reason})";

    static string Describe(ForecastMove move) => $"{Describe(move.Size)}, " + move switch
    {
        { Headroom: null } => "no memory limit",
        { Fits: true } => $"fits into {ByteText.Of(move.Headroom.Value)}",
        _ => $"does not fit into {ByteText.Of(move.Headroom.Value)}",
    };

    static string Describe(MoveSize size) =>
        size.Bytes == 0 ? "no keys" : $"about {Plural.WithSeparators(size.Keys, "key")} and {ByteText.Of(size.Bytes)}";

    static string Summarize(Forecast forecast)
    {
        var totals = PlanTotals.Of(forecast);
        (long Number, string Text)[] parts =
        [
            (totals.Objects, $"{Plural.WithSeparators(totals.Objects, "object")} written"),
            (totals.PodsAdded, $"{Plural.WithSeparators(totals.PodsAdded, "pod")} added"),
            (totals.PodsReplaced, $"{Plural.WithSeparators(totals.PodsReplaced, "pod")} replaced"),
            (totals.PodsRemoved, $"{Plural.WithSeparators(totals.PodsRemoved, "pod")} removed"),
            (totals.Handovers, Plural.WithSeparators(totals.Handovers, "handover")),
            (totals.Moved.Slots,
                $"{Plural.WithSeparators(totals.Moved.Slots, "slot")} moved with {Describe(totals.Moved)}"),
        ];
        var texts = parts.Where(part => part.Number > 0).Select(part => part.Text);
        return "In all: "
            + $"{string.Join(", ", texts.DefaultIfEmpty(Plural.WithSeparators(forecast.Actions.Count, "step")))}.";
    }

    static string DescribeDuration(Forecast forecast)
    {
        var paces = new List<string>();
        if (forecast.Actions.Any(action => action.Pods.Count > 0))
        {
            paces.Add(forecast.PodTimings is { } pods
                ? $"a pod took {Describe(pods.Start + pods.Stop)}"
                : "no pod start was timed yet");
        }

        if (forecast.Actions.Any(action => action.Move is not null))
        {
            paces.Add(forecast.MovePace is { } moves
                ? $"{Plural.WithSeparators(moves.Size.Slots, "slot")} with {Describe(moves.Size)} "
                    + $"took {Describe(moves.Duration)}"
                : "no move of slots was timed in this cluster yet");
        }

        return forecast.Duration is not { } duration ? $"Time: unknown{(forecast.IsComplete ? $" ({string.Join("; ", paces)})" : "")}."
            : paces.Count > 0 ? $"Time: about {Describe(duration)} at the pace last seen ({string.Join("; ", paces)})."
            : $"Time: about {Describe(duration)}.";
    }

    static string Describe(TimeSpan time) => time.TotalSeconds switch
    {
        < 120 => $"{Math.Max(1, (int)Math.Round(time.TotalSeconds))} s",
        < 7200 => $"{(int)Math.Round(time.TotalMinutes)} min",
        _ => $"{(long)Math.Round(time.TotalHours)} h",
    };
}
