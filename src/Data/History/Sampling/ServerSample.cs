using Slotwise.Data.History.Format;
using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Sampling;

/// <summary>The state that one server reported at one instant.</summary>
sealed record ServerSample(ServerAddress Address, ClusterNode Node, RedisInfo Info)
{
    static readonly string[] SlotCommands = ["cluster|setslot", "cluster|addslots", "cluster|addslotsrange"];

    public string Stream { get; init; } = Info.ReplicationId ?? "";

    /// <summary>
    /// Whether the server is a master with cluster_state ok. An isolated or restarted master is not, and may have been
    /// replaced.
    /// </summary>
    public bool IsActiveMaster { get; init; }

    /// <summary>Whether the server's role or slots changed while it was being polled.</summary>
    public bool IsChanging { get; init; }

    public bool HasPartialRestore { get; init; }

    /// <summary>
    /// The settings that affect a replay, such as encodings. Null for a replica, or until the ACL allows reading them.
    /// </summary>
    public string? Settings { get; init; }

    /// <summary>The follower's report. Only set on the master of a standby cluster that stores it.</summary>
    public FollowReport? Follower { get; init; }

    /// <summary>The bounds of how far the server's clock is ahead of <see cref="IPlatform.Now"/>.</summary>
    public (TimeSpan Min, TimeSpan Max) ClockSkew { get; init; }

    /// <summary>
    /// The master's replication offset at an earlier poll, before any sample of this round was requested. Only set
    /// while slots migrate.
    /// </summary>
    public long? OffsetBeforeRound { get; init; }

    /// <summary>The time of the sample by the server's clock, in Unix seconds.</summary>
    public long Second => (Info.ClockMilliseconds ?? 0) / 1000;

    public long Offset => Info.MasterOffset;

    /// <summary>Its former master's replication ID and the offset of the failover, or null if unknown.</summary>
    public (string Stream, long Offset)? Parent => Info.Number("second_repl_offset") is > 0 and var next
        ? (Info["master_replid2"] ?? "", next - 1)
        : null;

    /// <summary>Whether it has a replication backlog. Without one, its offset does not advance.</summary>
    public bool HasBacklog => Info["repl_backlog_active"] == "1";

    public SlotSet Importing => SlotSet.Of([.. Node.Importing.Select(open => open.Slot)]);

    public SlotSet AllSlots => Node.Slots.Union(Importing);

    /// <summary>Whether it is a shard's master. This includes new shards without slots, not future replicas.</summary>
    public bool IsShardMaster =>
        IsActiveMaster
        && (!AllSlots.IsEmpty || Info.Replicas.Any(replica => replica is { Port: > 0, State: "online" }));

    /// <summary>
    /// Whether it is Redis 7.0, which does not replicate deleting the keys of a slot lost to a higher epoch.
    /// </summary>
    public bool MayDropKeysSilently => Info.RedisVersion.StartsWith("7.0.", StringComparison.Ordinal);

    /// <summary>
    /// The server's slots and its count of commands that can assign slots, used to detect unreplicated deletions. Only
    /// set for Redis 7.0, and only if its role and slots did not change during the poll.
    /// </summary>
    public SlotAccount? Account => !MayDropKeysSilently || IsChanging
        ? null
        : new SlotAccount(Commands, Second, Node.ConfigEpoch, Node.Slots, [.. Open]);

    public CommandCount Commands => new(
        Info.RunId, SlotCommands.Sum(CountSuccesses), CountSuccesses("info"), Info["cmdstat_config|resetstat"]);

    IEnumerable<PeerSlots> Open =>
        from open in Node.Importing.Concat(Node.Migrating)
        group open.Slot by open.Peer into peer
        select new PeerSlots($"{peer.Key}", SlotSet.Of([.. peer]));

    public override string ToString() => Address.Name;

    long CountSuccesses(string command) =>
        Info[$"cmdstat_{command}"]?.Split('=', ',') is ["calls", var calls, .., "failed_calls", var failed]
            ? long.Parse(calls, CultureInfo.InvariantCulture) - long.Parse(failed, CultureInfo.InvariantCulture)
            : 0;
}
