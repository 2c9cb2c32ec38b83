using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>What one server reported about itself and its peers, in one round trip.</summary>
/// <param name="Identity">The cluster and the pod to which the server proved to belong.</param>
public sealed record ServerObservation(
    ServerIdentity Identity,
    RedisInfo Info,
    ClusterInfo Cluster,
    ClusterNodesTable NodeTable)
{
    /// <summary>The CONFIG GET reply for the requested directives, without those the server does not know.</summary>
    public IReadOnlyDictionary<string, string> Config { get; init; } =
        new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The best slot migration method that the server supports.</summary>
    public SlotMoveMethod MoveMethod { get; init; }

    /// <summary>
    /// The best migration method that is safe now. A Redis migration task loses keys if the target refuses writes (see
    /// <see cref="ClusterInfo.HasSlotTasks"/>), whereas MIGRATE fails and leaves them on the source.
    /// </summary>
    public SlotMoveMethod SafeMoveMethod =>
        MoveMethod == SlotMoveMethod.RedisTask && (ReadOnlyMarker.Read(Config) > 0 || Fence.IsPrepared(Config))
            ? SlotMoveMethod.SetSlot
            : MoveMethod;

    /// <summary>The server's slot migration jobs, including finished ones.</summary>
    public IReadOnlyList<SlotMoveJob> Jobs { get; init; } = [];

    /// <summary>The server's ACL users; null if the operator does not manage them, or may not list them.</summary>
    public IReadOnlyList<AclUser>? Users { get; init; }

    /// <summary>The hash of the password that the server sends to its master; null if not queried.</summary>
    public string? MasterAuthHash { get; init; }

    /// <summary>How full the server's volume is.</summary>
    public VolumeLevel Volume { get; init; }

    public MemoryUse Memory => SocketReport.UseOf(Info, Config);

    /// <summary>The server's own line of CLUSTER NODES.</summary>
    public ClusterNode Myself { get; } = NodeTable.Myself
        ?? throw new ArgumentException("CLUSTER NODES has no line of the server itself", nameof(NodeTable));

    public NodeId Id => Myself.Id;

    public bool IsMaster => Myself.IsMaster;

    /// <summary>Whether CLUSTER NODES lists the server as a master, while INFO says it is a replica.</summary>
    public bool HasRoleMismatch => IsMaster && Info.IsReplica;

    /// <summary>
    /// Whether this server has stopped replicating the given master, and has had no write since. Its keys are then an
    /// earlier state of that master's.
    /// </summary>
    public bool IsDetachedCopyOf(ServerObservation master) =>
        WasPromotedFrom(master)
        && Info.IsMaster
        && Info.MasterOffset == Info.FormerReplicationEnd - 1
        && Info.MasterOffset <= master.Info.MasterOffset;

    /// <summary>Whether this master was a replica in the history that the other server still continues.</summary>
    public bool WasPromotedFrom(ServerObservation master) =>
        IsMaster && Info.FormerReplicationId is { } former && former == master.Info.ReplicationId;

    public SlotSet Slots => Myself.Slots;

    /// <summary>The cluster bus port that the server listens on. It may announce a Service port instead.</summary>
    public int BusPort =>
        int.TryParse(Config.GetValueOrDefault(RedisConfig.BusPort), CultureInfo.InvariantCulture, out var port)
        && port > 0
            ? port
            : Myself.BusPort;

    /// <summary>What gate.sh decided before it started this server process.</summary>
    public StartDecision Start { get; } = ServerIdentity.DecisionOf(Info);

    public bool CountsSlotLoad =>
        Config.GetValueOrDefault(SlotStats.Directive)?.Split(' ').Any(word => word is "yes" or "cpu") == true;

    public bool HasIoThreads => Config.GetValueOrDefault("io-threads") is not (null or "1");

    public bool HoldsKeys => Info.KeysByDatabase.Values.Any(keys => keys > 0);

    /// <summary>Whether the server counts no keys in slots it neither owns nor imports (Redis 8.4+).</summary>
    public bool HidesForeignKeys => MoveMethod == SlotMoveMethod.RedisTask;

    /// <summary>Whether CLUSTER NODES lists no other server, not even one in handshake.</summary>
    public bool KnowsNoOtherServer => NodeTable.Nodes.Count == 1;

    /// <summary>Whether the server is a replica that has completed its sync, and whose link is up.</summary>
    public bool IsInSync => Info is
    { IsReplica: true, IsMasterLinkUp: true, IsMasterSyncInProgress: false, IsLoading: false };

    /// <summary>
    /// Whether the server is migrating slots. A replica's open slots are ignored: it learned of them from its master
    /// once, and may never learn that they were closed (valkey #998).
    /// </summary>
    public bool IsMovingSlots => (IsMaster && Myself.Migrating.Count + Myself.Importing.Count > 0)
        || Jobs.Any(job => job.State == SlotMoveJobState.InProgress);

    /// <summary>The slots that the server has marked as MIGRATING or IMPORTING.</summary>
    public SlotSet OpenSlots => SlotSet.Of([.. Myself.Migrating.Concat(Myself.Importing).Select(open => open.Slot)]);
}
