using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Reconcilers.Steps;
using static Slotwise.Tools.CommandLine.JsonOutput;

namespace Slotwise.Tools.Plan;

/// <summary>Formats a forecast as JSON. The fields are documented in docs/cli.md, and stable.</summary>
static class PlanJson
{
    public static string Of(NamespacedName cluster, Forecast forecast)
    {
        var totals = PlanTotals.Of(forecast);
        var plan = new JsonObject
        {
            ["namespace"] = cluster.Namespace,
            ["name"] = cluster.Name,
            ["result"] = forecast.Refusals.Count > 0 ? "refused" : forecast.HasWork ? "changes" : "nothing",
            ["complete"] = forecast.IsComplete,
            ["waitsFirst"] = List(forecast.CurrentWaits, wait => Reason(wait.Reason, wait.Message)),
            ["steps"] = List(forecast.Actions, Step),
            ["waitsLast"] = List(forecast.RemainingWaits, wait => Reason(wait.Reason, wait.Message)),
            ["refusals"] = List(forecast.Refusals, refusal => Reason(refusal.Reason, refusal.Message)),
            ["refusedMoves"] = List(forecast.RefusedMoves, Move),
            ["missing"] = List(forecast.Missing, Missing),
            ["totals"] = new JsonObject
            {
                ["objects"] = totals.Objects,
                ["podsAdded"] = totals.PodsAdded,
                ["podsReplaced"] = totals.PodsReplaced,
                ["podsRemoved"] = totals.PodsRemoved,
                ["handovers"] = totals.Handovers,
                ["slots"] = totals.Moved.Slots,
                ["keys"] = totals.Moved.Keys,
                ["bytes"] = totals.Moved.Bytes,
            },
            ["seconds"] = Seconds(forecast.Duration),
            ["pace"] = new JsonObject
            {
                ["pods"] = forecast.PodTimings is { } pods
                    ? new JsonObject { ["startSeconds"] = Seconds(pods.Start), ["endSeconds"] = Seconds(pods.Stop) }
                    : null,
                ["moves"] = forecast.MovePace is { } moves
                    ? new JsonObject
                    {
                        ["slots"] = moves.Size.Slots,
                        ["keys"] = moves.Size.Keys,
                        ["bytes"] = moves.Size.Bytes,
                        ["seconds"] = Seconds(moves.Duration),
                    }
                    : null,
            },
            ["remarks"] = List(forecast.Remarks, remark => remark),
        };
        return Write(plan);
    }

    static JsonObject Step(ForecastAction action) => new()
    {
        ["action"] = JsonNamingPolicy.CamelCase.ConvertName(action.Kind.ToString()),
        ["text"] = action.Text,
        ["reason"] = action.Reason,
        ["object"] = action.Target,
        ["pods"] = List(action.Pods, pod => pod),
        ["move"] = action.Move is { } move ? Move(move) : null,
    };

    static JsonObject Move(ForecastMove move) => new()
    {
        ["fromShard"] = move.From,
        ["toShard"] = move.To,
        ["ranges"] = move.Slots.ToString(),
        ["slots"] = move.Size.Slots,
        ["keys"] = move.Size.Keys,
        ["bytes"] = move.Size.Bytes,
        ["roomBytes"] = move.Headroom,
        ["fits"] = move.Fits,
    };

    static JsonObject Missing(SpecReference reference) => new()
    {
        ["field"] = reference.Field,
        ["object"] = reference.Target,
        ["key"] = reference.Key,
    };

    static JsonObject Reason(string reason, string message) => new() { ["reason"] = reason, ["message"] = message };

    static double? Seconds(TimeSpan? time) => time is { } known ? Math.Round(known.TotalSeconds, 1) : null;
}
