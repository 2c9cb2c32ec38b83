using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Decides whether server versions allow a slot move (law 21). Keys travel in the source's format, both by MIGRATE and
/// in a migration job. An older target rejects them, and an older replica of the target skips them, but stays in sync.
/// </summary>
public static class MoveVersions
{
    /// <summary>
    /// Whether a new move may start. The target of a stuck move keeps its slots, as it could not hand over without any.
    /// </summary>
    public static bool Allow(ClusterView view, Member source, Member target) =>
        FindOlder(view, source, target) is null && !FindStuck(view).Any(move => move.Target == source);

    /// <summary>
    /// Returns a server of the target's shard that cannot read the source's keys, preferably the target; null if all
    /// can.
    /// </summary>
    public static Member? FindOlder(ClusterView view, Member source, Member target) =>
        source.Version is { } written
            ? view.MembersOf(target.Shard).Prepend(target)
                .FirstOrDefault(member => member.Version?.CanReplicate(written) == false)
            : null;

    /// <summary>
    /// Returns the moves whose slots are open, and that cannot finish until the target's shard is updated. An earlier
    /// operator may have opened them, or a newer replica may have replaced the source.
    /// </summary>
    public static IReadOnlyList<(Member Source, Member Target)> FindStuck(ClusterView view) =>
        view.GetOrCompute<List<(Member, Member)>>(nameof(MoveVersions), view =>
        [
            .. from target in view.Masters
               from peer in target.Server.Myself.Importing.Select(open => open.Peer).Distinct()
               let source = view.Find(peer)
               where source is not null && FindOlder(view, source, target) is not null
               select (source, target),
        ]);

    /// <summary>Whether the shard's slots stay open until another shard is updated, which must go first.</summary>
    public static bool IsStuckSource(ClusterView view, int shard) =>
        FindStuck(view).Any(move => move.Source.Shard == shard);

    /// <summary>
    /// Whether all of a master's moves are imports that wait for its own shard's update, so that the update must not
    /// wait for them. The keys that clients have created there reach its successor by replication, and
    /// <see cref="OpenSlots"/> then points the marks at that successor.
    /// </summary>
    public static bool AwaitsOwnUpdate(ClusterView view, Member master) =>
        master.Server.Myself is { Migrating: [], Importing: [_, ..] imports }
        && imports.All(open => FindStuck(view).Any(move => move.Target == master && move.Source.Id == open.Peer))
        && !FindStuck(view).Any(move => move.Target == master && HasNoSuccessor(view, move.Source, master));

    /// <summary>
    /// Whether the target itself is too old, and no replica can take over its imported keys. A master without slots
    /// cannot hand over. Valkey 9 deletes the keys of open slots at its promotion, unless its master told it of them.
    /// </summary>
    public static bool HasNoSuccessor(ClusterView view, Member source, Member target) =>
        FindOlder(view, source, target) == target
        && (target.Server.Slots.IsEmpty
            || (target.Version is { ReplicatesOpenSlots: false }
                && view.MembersOf(target.Shard).Append(source).Any(one => one.Version is (true, >= 9, _))));
}
