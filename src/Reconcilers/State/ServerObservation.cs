using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>What one server of the cluster said about itself and about the other nodes, in one round trip.</summary>
/// <param name="Identity">The pod that it proved to be.</param>
/// <param name="Info">INFO.</param>
/// <param name="Cluster">CLUSTER INFO.</param>
/// <param name="Nodes">CLUSTER NODES: its view of all nodes.</param>
public sealed record ServerObservation(
    ServerIdentity Identity,
    RedisInfo Info,
    ClusterInfo Cluster,
    ClusterNodesTable Nodes)
{
    /// <summary>
    /// The directives that it was asked for, as CONFIG GET writes them. Those that it does not know are missing.
    /// </summary>
    public IReadOnlyDictionary<string, string> Config { get; init; } =
        new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The best method of moving slots that it supports.</summary>
    public SlotMoveMethod MoveMethod { get; init; }

    /// <summary>
    /// A task loses its keys if the target refuses writes meanwhile: see <see cref="ClusterInfo.HasSlotTasks"/>.
    /// MIGRATE then fails, and leaves the keys with the source.
    /// </summary>
    public SlotMoveMethod SafeMoveMethod =>
        MoveMethod == SlotMoveMethod.RedisTask && (WriteBar.Read(Config) > 0 || Fence.IsPrepared(Config))
            ? SlotMoveMethod.SetSlot
            : MoveMethod;

    /// <summary>Its slot migration jobs, finished ones included. Empty if it has no such jobs.</summary>
    public IReadOnlyList<SlotMoveJob> Jobs { get; init; } = [];

    /// <summary>Its ACL users; null where the operator does not look after them, or may not see them.</summary>
    public IReadOnlyList<AclUser>? Users { get; init; }

    /// <summary>Whether it does not let the operator see its users, as an earlier release started it.</summary>
    public bool RefusesUsers { get; init; }

    /// <summary>The hash of the password that it gives its master; null where it was not asked.</summary>
    public string? MasterLogin { get; init; }

    /// <summary>How full its volume is.</summary>
    public VolumeLevel Volume { get; init; }

    public MemoryUse Memory => SocketReport.UseOf(Info, Config);

    /// <summary>Its own line of CLUSTER NODES.</summary>
    public ClusterNode Myself { get; } = Nodes.Myself
        ?? throw new ArgumentException("CLUSTER NODES has no line of the server itself", nameof(Nodes));

    public NodeId Id => Myself.Id;

    public bool IsMaster => Myself.IsMaster;

    /// <summary>Whether it replicates another server, although it is a master in the cluster.</summary>
    public bool HasRoleMismatch => IsMaster && Info.IsReplica;

    /// <summary>
    /// Whether it has stopped replicating that master, and has had no write since. Its keys are then an earlier state
    /// of the master's.
    /// </summary>
    public bool IsDetachedCopyOf(ServerObservation master) =>
        IsMaster
        && Info is { IsMaster: true, FormerReplicationId: { } former }
        && former == master.Info.ReplicationId
        && Info.MasterOffset == Info.FormerReplicationEnd - 1
        && Info.MasterOffset <= master.Info.MasterOffset;

    public SlotSet Slots => Myself.Slots;

    /// <summary>The port for gossip on which it listens. It may announce a port of its Service instead.</summary>
    public int BusPort =>
        int.TryParse(Config.GetValueOrDefault(RedisConfig.BusPort), CultureInfo.InvariantCulture, out var port)
        && port > 0
            ? port
            : Myself.BusPort;

    /// <summary>What the start script's gate decided before it started this process.</summary>
    public StartDecision Start { get; } = ServerIdentity.DecisionOf(Info);

    public bool CountsSlotLoad =>
        Config.GetValueOrDefault(SlotStats.Directive)?.Split(' ').Any(word => word is "yes" or "cpu") == true;

    public bool HasIoThreads => Config.GetValueOrDefault("io-threads") is not (null or "1");

    public bool HoldsKeys => Info.KeysByDatabase.Values.Any(keys => keys > 0);

    /// <summary>Redis 8.4 and later count no keys in a slot that they neither own nor import.</summary>
    public bool HidesForeignKeys => MoveMethod == SlotMoveMethod.RedisTask;

    /// <summary>Whether its table has no other node, not even one in handshake.</summary>
    public bool KnowsNoOtherNode => Nodes.Nodes.Count == 1;

    /// <summary>Whether it is a replica that has its master's data and follows it.</summary>
    public bool IsInSync => Info is
    { IsReplica: true, IsMasterLinkUp: true, IsMasterSyncInProgress: false, IsLoading: false };

    /// <summary>
    /// Only what masters say counts: a replica heard of open slots from its master once, and may never hear that they
    /// were closed (valkey #998).
    /// </summary>
    public bool IsMovingSlots => (IsMaster && Myself.Migrating.Count + Myself.Importing.Count > 0)
        || Jobs.Any(job => job.State == SlotMoveJobState.InProgress);

    /// <summary>The slots that it calls open, on either side of a move.</summary>
    public SlotSet MarkedSlots => SlotSet.Of([.. Myself.Migrating.Concat(Myself.Importing).Select(open => open.Slot)]);
}
