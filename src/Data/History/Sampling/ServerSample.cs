using Slotwise.Data.History.Format;
using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Sampling;

/// <summary>What one server said of itself at one instant.</summary>
sealed record ServerSample(ServerAddress Address, ClusterNode Node, RedisInfo Info)
{
    static readonly string[] SlotCommands = ["cluster|setslot", "cluster|addslots", "cluster|addslotsrange"];

    public string Stream { get; init; } = Info.ReplicationId ?? "";

    /// <summary>A master that is cut off, or has just restarted, may have been replaced.</summary>
    public bool Leads { get; init; }

    /// <summary>Whether its role or its slots changed while it answered.</summary>
    public bool IsChanging { get; init; }

    public bool HasHalfRestore { get; init; }

    /// <summary>See <see cref="ReplaySettings"/>. Null from a replica, and before the user may read them.</summary>
    public string? Settings { get; init; }

    /// <summary>Only from the master of a standby that has the report.</summary>
    public FollowReport? Follower { get; init; }

    /// <summary>How far its clock is ahead of <see cref="IPorts.Now"/>, at least and at most.</summary>
    public (TimeSpan Least, TimeSpan Most) Ahead { get; init; }

    /// <summary>Its offset before any sample of the round was asked for. Known only while slots are open.</summary>
    public long? OffsetBeforeRound { get; init; }

    /// <summary>By the server's own clock.</summary>
    public long Second => (Info.ClockMilliseconds ?? 0) / 1000;

    public long Offset => Info.MasterOffset;

    /// <summary>Where it left the stream of its former master; null if it remembers none.</summary>
    public (string Stream, long Offset)? Parent => Info.Number("second_repl_offset") is > 0 and var next
        ? (Info["master_replid2"] ?? "", next - 1)
        : null;

    /// <summary>Without one, it counts no offsets.</summary>
    public bool HasBacklog => Info["repl_backlog_active"] == "1";

    public SlotSet Importing => SlotSet.Of([.. Node.Importing.Select(open => open.Slot)]);

    public SlotSet AllSlots => Node.Slots.Union(Importing);

    /// <summary>A new shard is archived before its first slot. A future replica is left alone.</summary>
    public bool LeadsShard =>
        Leads && (!AllSlots.IsEmpty || Info.Replicas.Any(replica => replica is { Port: > 0, State: "online" }));

    /// <summary>When a higher epoch takes a slot, Redis 7.0 deletes its keys without a word in the stream.</summary>
    public bool DropsSilently => Info.RedisVersion.StartsWith("7.0.", StringComparison.Ordinal);

    /// <summary>Null where the stream tells of lost slots, or the slots changed during the sample.</summary>
    public SlotAccount? Account => !DropsSilently || IsChanging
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
