using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Tests.Scaling;

/// <summary>Clusters that change their size.</summary>
static class GivenScaling
{
    /// <summary>Shard 1 is new. It has no slots yet, and half of all slots are to move there.</summary>
    public static Given ScalingOut() => Given.Cluster(2)
        .Owning(16384, 0)
        .Server("orders-1-0", master => master.Keys = 0)
        .Recorded(SlotOperationKind.ScalingOut);

    /// <summary>The same with servers that have such jobs.</summary>
    public static Given ScalingOutBy(SlotMoveMethod method) =>
        ScalingOut().Servers(server => server.MoveMethod = method);

    /// <summary>Shard 2 is to be removed, and still has its slots.</summary>
    public static Given ScalingIn() => Given.Cluster(3)
        .Wants(spec => spec with { Shards = 2 })
        .Noted(2, ShardAnnotations.Draining.Name, "true")
        .Recorded(SlotOperationKind.ScalingIn);

    /// <summary>How many slots each master owns, from slot 0 on.</summary>
    public static Given Owning(this Given given, params int[] counts)
    {
        var first = 0;
        for (var shard = 0; shard < counts.Length; shard++)
        {
            var slots = counts[shard] == 0 ? SlotSet.Empty : SlotSet.FromRange(first, first + counts[shard] - 1);
            given.Server($"orders-{shard}-0", master => master.Slots = slots);
            first += counts[shard];
        }

        return given;
    }

    /// <summary>The operator recorded a minute ago why slots move.</summary>
    public static Given Recorded(this Given given, SlotOperationKind kind) =>
        given.Noted(0, SlotOperation.Annotation.Name, $"{kind} 2026-01-01T11:59:00Z");

    /// <summary>The source has such a job of Valkey, which moves slots to another master.</summary>
    public static Action<GivenServer> Exports(
        SlotSet slots, string target, SlotMoveJobState state = SlotMoveJobState.InProgress) =>
        server => server.Jobs =
        [
            NewJob(slots, state) with { Method = SlotMoveMethod.ValkeyJob, IsExport = true, Target = IdOf(target) },
        ];

    /// <summary>The target has such a job of Redis, which moves slots from another master.</summary>
    public static Action<GivenServer> Imports(
        SlotSet slots, string source, SlotMoveJobState state = SlotMoveJobState.InProgress) =>
        server => server.Jobs =
        [
            NewJob(slots, state) with { Method = SlotMoveMethod.RedisTask, Source = IdOf(source) },
        ];

    static SlotMoveJob NewJob(SlotSet slots, SlotMoveJobState state) =>
        new("job-1", default, IsExport: false, slots, Source: null, Target: null, state, "timeout", UpdatedAt: null);

    public static NodeId IdOf(string pod)
    {
        var place = pod.Split('-')[1..].Select(int.Parse).ToList();
        return new GivenServer(place[0], place[1]).Id;
    }

    /// <summary>Failed jobs of shard 0 are recorded: how many, the last one, and when to retry.</summary>
    public static Given Retrying(this Given given, string note) =>
        given.Noted(0, MoveRetry.Annotation.Name, note);

    /// <summary>The same StatefulSet, while it is being deleted.</summary>
    public static V1StatefulSet BeingDeleted(V1StatefulSet set) =>
        set with { Metadata = set.Metadata with { DeletionTimestamp = Given.Now } };
}
