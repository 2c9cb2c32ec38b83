using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>Applies <see cref="MoveMemory"/> to the observed servers, to decide whether a large key can move.</summary>
/// <param name="Target">Null for a shard that has no master yet.</param>
/// <param name="Incoming">The bytes of all keys that the target is to receive. A large key is the last to move.</param>
public sealed record KeyFit(ClusterView View, Member Source, Member? Target, long Incoming)
{
    /// <summary>Whether both sides have migration jobs, the source can fork, and no server was killed.</summary>
    public bool CanRunJob => ModuleMoves.MethodOf(Source) != SlotMoveMethod.SetSlot
        && ModuleMoves.MethodOf(Source) == ModuleMoves.MethodOf(Target ?? Source)
        && !HasJobSnapshotBug(Source.Server)
        && ForkHeadroom.Of(Source) is not { CanFork: false }
        && MoveKills.FindKeyLimit(View, Source, Target ?? Source) is null;

    /// <summary>Returns the slots with a key that could not even move to an empty shard.</summary>
    public static SlotSet FindUnmovableSlots(ClusterView view) => SlotSet.Of(
    [
        .. from key in view.Observation.Usage.LargeKeys.Keys
           let owner = view.Owners.OwnerOf(key.Slot)
           where owner is not null && new KeyFit(view, owner, Target: null, Incoming: 0).FindShortage(key) is not null
           select key.Slot,
    ]);

    /// <summary>Returns why the key cannot move by any method that is available; null if it can.</summary>
    public MoveShortage? FindShortage(SizedKey key) =>
        FindShortage(key, isJob: false) is { } shortage ? CanRunJob ? FindShortage(key, isJob: true) : shortage : null;

    public MoveShortage? FindShortage(SizedKey key, bool isJob) =>
        MoveMemory.FindShortage(MoveParties.Of(View, Source, Target, Math.Max(0, Incoming - key.Bytes)), key, isJob);

    /// <summary>Whether the source has the bug that mixes client writes into a job's snapshot (valkey #4104).</summary>
    public static bool HasJobSnapshotBug(ServerObservation source) =>
        source.HasIoThreads && source.Info.ValkeyVersion is "9.0.5" or "9.1.0" or "9.1.1";
}
