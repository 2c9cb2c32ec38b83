using System.Diagnostics;
using System.Text.Json.Nodes;
using Slotwise.Reconcilers.Status;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Following;

/// <summary>
/// <c>slotwise promote NAME</c>: sets <c>spec.follow.promote</c>, as a change in Git would, and waits.
/// </summary>
static class PromoteCommand
{
    static readonly TimeSpan EndsWithin = TimeSpan.FromMinutes(30);
    static readonly TimeSpan IsSeenWithin = TimeSpan.FromMinutes(1);

    public static Command Build()
    {
        var name = new Argument<string>("NAME") { Description = "A RedisCluster with spec.follow" };
        var stopped = new Option<bool>("--writers-stopped")
        {
            Description = "Your word that nobody writes to the source, for one that cannot be closed for good",
        };
        var force =
            new Option<bool>("--force") { Description = "For a source that is gone: what has not arrived is lost" };
        var where = new LiveOptions();
        var command = new Command("promote", "Closes the source, waits for its last write, and opens the cluster")
        {
            name, stopped, force,
        };
        where.AddTo(command);
        command.SetAction(async (result, token) =>
        {
            var way = (result.GetValue(stopped), result.GetValue(force)) switch
            {
                (true, true) =>
                    throw new UserErrorException("--writers-stopped and --force exclude each other: give one"),
                (true, _) => Promotion.WritersStopped,
                (_, true) => Promotion.Force,
                _ => Promotion.CloseSource,
            };
            await using var live = where.Open(result, result.GetRequiredValue(name));
            var end = await PromoteAsync(live, way, result.InvocationConfiguration.Error, token);
            await result.InvocationConfiguration.Output.WriteLineAsync($"{live.Name.Name} was {end.Message}.");
        });
        return command;
    }

    static V1Condition? Following(RedisCluster cluster) => cluster.Status?.Conditions.FirstOrDefault(condition =>
        condition.Type == Conditions.Following && condition.ObservedGeneration == cluster.Metadata.Generation);

    static bool IsDone(V1Condition? following) => following?.Reason is "Promoted" or "PromotedByForce";

    static async Task<V1Condition> PromoteAsync(
        LiveCluster live, Promotion way, TextWriter log, CancellationToken token)
    {
        var (cluster, (ns, name)) = (await live.ReadResourceAsync(token), live.Name);
        var state = Following(cluster);
        if (IsDone(state))
        {
            return state!;
        }

        if (cluster.Spec.Follow is null || cluster.Spec.Paused || state is null or { Reason: "NotFollowing" })
        {
            throw new UserErrorException($"{name} follows nothing yet, or is paused: see slotwise status {name}");
        }

        if (way != Promotion.Force
            && state is not ({ Status: "True" } or { Reason: "SourceNotClosed" or "StillReadOnly" }))
        {
            throw new UserErrorException(
                $"{name} does not keep up ({state.Message}): wait, or use --force if the source is gone");
        }

        using var api = live.Api.OpenForWriting();
        await SetAsync(way);
        await log.WriteAsync(cluster.Spec.ReadOnly == true ? "spec.readOnly is removed: remove it in Git too.\n" : "");
        try
        {
            var said = "";
            for (var waited = Stopwatch.StartNew(); !IsDone(state); await Task.Delay(100, token))
            {
                var before = state;
                state = Following(await api.GetAsync<RedisCluster>(ns, name, token));
                waited = before?.Status == state?.Status ? waited : Stopwatch.StartNew();
                if (!IsDone(state) && waited.Elapsed > PatienceFor(state))
                {
                    throw new UserErrorException($"{name} is not promoted: {state?.Message ?? "no operator reacts"}");
                }

                await log.WriteAsync(
                    state is null || state.Message == said || IsDone(state) ? "" : $"{state.Message}\n");
                said = state?.Message;
            }

            return state!;
        }
        catch (Exception error) when (error is UserErrorException or OperationCanceledException)
        {
            // Otherwise the source would be closed at some later time, when nobody expects it.
            await SetAsync(cluster.Spec.Follow.Promote);
            await log.WriteLineAsync($"spec.follow.promote is as before. See slotwise status {name} for the outcome.");
            throw;
        }

        Task SetAsync(Promotion? promote)
        {
            var spec = new JsonObject { ["follow"] = new JsonObject { ["promote"] = promote?.ToString() } };
            spec["readOnly"] = null;
            return api.MergePatchAsync<RedisCluster>(ns, name, new() { ["spec"] = spec }, null, CancellationToken.None);
        }
    }

    /// <summary>A failure that the status shows may be that of earlier orders, or pass with the next attempt.</summary>
    static TimeSpan PatienceFor(V1Condition? state) =>
        state is null ? IsSeenWithin : state.Status == "True" ? EndsWithin : TimeSpan.FromSeconds(15);
}
