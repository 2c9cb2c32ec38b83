using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>
/// What the gate does when a server of shard 0 has been killed and starts again. The real scripts and the simulation's
/// model both run every row, so a change to one of them alone fails. No row has a majority that could elect a replica,
/// and no operator runs.
/// </summary>
static class GateSituations
{
    public const string NodeTimeoutMilliseconds = "2000";

    /// <summary>Words of each message of a waiting gate, which the script and the model share.</summary>
    const string ForHeir = "still has them";
    const string ForAnswers = "waiting for these";
    const string ForLastCopy = "may have them";
    const string ForNewerCopy = "the dump here may be outdated";
    const string ForLastWrites = "the last writes may be missing";
    const string ForTakeover = StablePhrases.SuspectsTakeover;
    const string ForPermission = StablePhrases.OffersVolume;
    const string ForFollower = "was at this address";
    const string ForNewOwner = "does not follow it yet";

    static readonly string[] Waits =
    [
        ForPermission, ForHeir, ForAnswers, ForLastCopy, ForNewerCopy, ForLastWrites, ForTakeover, ForFollower,
        ForNewOwner,
    ];

    static readonly GateSituation InMemory = new(AppendFsync: null);
    static readonly GateSituation EverySecond = new("everysec");
    static readonly GateSituation Always = new("always");
    static readonly GateSituation LongAlone = Always with { Sibling = Sibling.Gone, OutlastsAHang = true };
    static readonly GateSituation NewAtService = InMemory with { HasService = true, Volume = VolumeState.Empty };

    static readonly SortedDictionary<string, (GateSituation Situation, GateAnswer Answer)> Table =
        new(StringComparer.Ordinal)
        {
            ["memory: the replica has the keys"] = (InMemory, new(ForHeir, null)),
            ["memory: the replica took over"] =
                (InMemory with { Sibling = Sibling.TookOver }, new(null, "redis-replaced.conf as a replica")),
            ["memory: there is no replica"] =
                (InMemory with { Sibling = Sibling.None }, new(null, "redis-emptied.conf without keys")),
            ["memory: the replica has no keys"] =
                (InMemory with { HasKeys = false }, new(null, "redis-emptied.conf without keys")),
            ["memory: the replica hangs"] = (InMemory with { Sibling = Sibling.Hangs }, new(ForLastCopy, null)),
            ["memory: the replica is gone"] = (InMemory with { Sibling = Sibling.Gone }, new(ForLastCopy, null)),
            ["memory: the replica is gone, and its keys are given up"] = (
                InMemory with { Sibling = Sibling.Gone, MayStartEmpty = true },
                new(ForAnswers, "redis-resigned.conf without keys")),
            ["memory: a new node is at the master's address"] =
                (InMemory with { Volume = VolumeState.Empty }, new(ForFollower, null)),
            ["memory: the same, and the replica falls silent"] =
                (InMemory with { Volume = VolumeState.Empty, Sibling = Sibling.FallsSilent }, new(ForFollower, null)),
            ["no slot yet: the replica has the keys"] = (InMemory with { HasSlots = false }, new(ForHeir, null)),
            ["no slot yet: the replica took over"] = (
                InMemory with { HasSlots = false, Sibling = Sibling.TookOver },
                new(null, "redis-replaced.conf as a replica")),

            ["file: the replica lived on"] = (EverySecond, new(ForLastWrites, "redis.conf with keys")),
            ["file: every write is on the disk"] = (Always, new(null, "redis.conf with keys")),
            ["file: the replica lags"] =
                (EverySecond with { Sibling = Sibling.Lags }, new(null, "redis.conf with keys")),
            ["file: there is no replica"] =
                (EverySecond with { Sibling = Sibling.None }, new(null, "redis.conf with keys")),
            ["file: the replica took over"] =
                (Always with { Sibling = Sibling.TookOver }, new(null, "redis-replaced.conf as a replica")),
            ["file: the replica took over, with the same epoch"] = (
                EverySecond with { Sibling = Sibling.TookOverInTie },
                new(null, "redis-replaced.conf as a replica")),
            ["file: the replica hangs"] = (Always with { Sibling = Sibling.Hangs }, new(ForTakeover, null)),
            ["file: the replica hangs, and another master answers"] =
                (Always with { Sibling = Sibling.Hangs, Shards = 2 }, new(null, "redis.conf with keys")),
            ["file: the replica stays away"] = (LongAlone, new(ForPermission, null)),
            ["file: the replica stays away, and is given up"] =
                (LongAlone with { MayStartEmpty = true }, new(ForTakeover, "redis.conf with keys")),
            ["outdated file: the replica has the keys"] =
                (Always with { Volume = VolumeState.Outdated }, new(ForHeir, null)),
            ["outdated file: the replica falls silent"] =
                (Always with { Volume = VolumeState.Outdated, Sibling = Sibling.FallsSilent }, new(ForHeir, null)),
            ["outdated file: the replica hangs"] =
                (Always with { Volume = VolumeState.Outdated, Sibling = Sibling.Hangs }, new(ForNewerCopy, null)),
            ["outdated file: the replica is gone"] =
                (Always with { Volume = VolumeState.Outdated, Sibling = Sibling.Gone }, new(ForNewerCopy, null)),
            ["outdated file: the replica stays away"] =
                (LongAlone with { Volume = VolumeState.Outdated }, new(ForPermission, null)),
            ["outdated file: the replica stays away, and is given up"] = (
                LongAlone with { Volume = VolumeState.Outdated, MayStartEmpty = true },
                new(ForNewerCopy, "redis-restored.conf with keys")),
            ["outdated file: there is no replica"] = (
                Always with { Volume = VolumeState.Outdated, Sibling = Sibling.None },
                new(null, "redis-restored.conf with keys")),
            ["damaged file: the replica has the keys"] =
                (Always with { Volume = VolumeState.DamagedEnd }, new(ForHeir, null) { Failures = 1 }),
            ["damaged file: there is no replica"] = (
                Always with { Volume = VolumeState.DamagedEnd, Sibling = Sibling.None },
                new(null, "redis-restored.conf with keys") { Failures = 1 }),
            ["file with a hole: the replica has the keys"] =
                (Always with { Volume = VolumeState.Hole }, new(ForHeir, null) { Failures = 1 }),
            ["file with a hole: there is no replica"] = (
                Always with { Volume = VolumeState.Hole, Sibling = Sibling.None },
                new(null, "redis.conf with keys") { Failures = 1 }),

            ["replica: its master runs"] = (InMemory with { IsReplica = true }, new(null, "redis.conf as a replica")),
            ["replica: its master is gone"] =
                (Always with { IsReplica = true, Sibling = Sibling.Gone }, new(null, "redis.conf as a replica")),
            ["replica: its master has forgotten it"] = (
                Always with { IsReplica = true, Sibling = Sibling.Forgot },
                new(null, "redis.conf as a replica, with a new id")),
            ["replica: the volume is another cluster's"] = (
                Always with { IsReplica = true, Sibling = Sibling.Gone, Volume = VolumeState.OfAnotherCluster },
                new(null, "redis.conf as a replica, without addresses")),
            ["replica: a newer server wrote the file, and the master runs"] = (
                Always with { IsReplica = true, Volume = VolumeState.TooNew },
                new(null, "redis.conf as a replica")),
            ["replica: a newer server wrote the file, and the master is gone"] = (
                Always with { IsReplica = true, Volume = VolumeState.TooNew, Sibling = Sibling.Gone },
                new(null, null) { Failures = GateAnswer.MostStarts }),
            ["not joined: a newer server wrote the file, and the master runs"] = (
                Always with { IsReplica = true, Volume = VolumeState.TooNewBeforeJoining },
                new(null, "redis.conf without keys")),
            ["not joined: a newer server wrote the file, and the master is gone"] = (
                Always with { IsReplica = true, Volume = VolumeState.TooNewBeforeJoining, Sibling = Sibling.Gone },
                new(null, null) { Failures = GateAnswer.MostStarts }),

            ["service: a new node is at the master's address"] = (NewAtService, new(ForFollower, null)),
            ["service: a new node, and the replica hangs"] = (
                NewAtService with { Sibling = Sibling.Hangs },
                new(null, "redis.conf without keys, with a new id") { IsAtService = true, HoldsCopies = true }),
            ["service: a master with its file"] =
                (Always with { HasService = true }, new(null, "redis.conf with keys") { IsAtService = true }),

            ["old ids: the replica has the keys"] = (InMemory with { HasOldIds = true }, new(ForHeir, null)),
            ["old ids: the replica took over"] = (
                Always with { HasOldIds = true, Sibling = Sibling.TookOver },
                new(null, "redis-replaced.conf as a replica, with a new id")),
            ["old ids: a new node"] = (
                InMemory with { HasOldIds = true, IsReplica = true, Volume = VolumeState.Empty },
                new(null, "redis.conf without keys, with a new id")),
            ["old ids: a replica whose master runs"] = (
                Always with { HasOldIds = true, IsReplica = true },
                new(null, "redis.conf as a replica, with a new id")),
            ["old ids: a replica whose master is gone"] = (
                Always with { HasOldIds = true, IsReplica = true, Sibling = Sibling.Gone },
                new(null, "redis.conf as a replica, with a hostname")),
        };

    public static TheoryData<string> Names => [.. Table.Keys];

    public static (GateSituation Situation, GateAnswer Answer) Find(string name) => Table[name];

    /// <summary>What the gate waited for last; null if it did not wait.</summary>
    /// <param name="log">The lines that the container wrote.</param>
    public static string? LastWait(IEnumerable<string> log) => log
        .Where(line => line.Contains("gate: ", StringComparison.Ordinal))
        .Select(line => Array.Find(Waits, words => line.Contains(words, StringComparison.Ordinal)))
        .LastOrDefault(words => words is not null);

    /// <summary>
    /// On a busy machine, the gate's first round of questions can use up its whole wait for answers, which is twice the
    /// node timeout. It then reports only for how long it has waited.
    /// </summary>
    public static string? UnreportedWait(string log) =>
        log.Split("gate: started as resigned after ") is [_, var rest]
        && int.Parse(rest.Split(' ')[0], null) * 1000 >= 2 * int.Parse(NodeTimeoutMilliseconds, null)
            ? ForAnswers
            : null;

    /// <summary>A server that has read its data, in the words of the table.</summary>
    public static string Describe(
        string configFile, bool isMaster, bool hasKeys, bool hasNewId, string hostname, bool lacksAddresses) =>
        Path.GetFileName(configFile)
        + (!isMaster ? " as a replica" : hasKeys ? " with keys" : " without keys")
        + (hasNewId ? ", with a new id" : "")
        + (hostname.Length > 0 ? ", with a hostname" : "")
        + (lacksAddresses ? ", without addresses" : "");
}

/// <summary>What a server finds when it starts again.</summary>
/// <param name="AppendFsync">How it writes its append-only file; null for keys in memory.</param>
sealed record GateSituation(string? AppendFsync)
{
    public int Shards { get; init; } = 1;

    /// <summary>Whether the killed server was the replica, and its sibling the master.</summary>
    public bool IsReplica { get; init; }

    /// <summary>Whether the node IDs name no pod, like those on the volumes of formats 1 and 2.</summary>
    public bool HasOldIds { get; init; }

    /// <summary>Whether the killed server announced the address of a Service.</summary>
    public bool HasService { get; init; }

    public bool HasKeys { get; init; } = true;

    /// <summary>A master has keys and no slot while it imports its first slots.</summary>
    public bool HasSlots { get; init; } = true;

    public Sibling Sibling { get; init; }

    public VolumeState Volume { get; init; }

    /// <summary>Whether its pod is annotated with <c>slotwise.dev/start-empty</c>.</summary>
    public bool MayStartEmpty { get; init; }

    /// <summary>Whether the gate is watched for longer than it lets a server hang.</summary>
    public bool OutlastsAHang { get; init; }

    public int Replicas => Sibling == Sibling.None ? 0 : 1;

    public (string Name, string Value)[] Config =>
    [
        ("cluster-node-timeout", GateSituations.NodeTimeoutMilliseconds),
        ("appendonly", AppendFsync is null ? "no" : "yes"),
        ("appendfsync", AppendFsync ?? "everysec"),
    ];
}

/// <summary>The other server of the shard.</summary>
enum Sibling
{
    Runs,
    None,

    /// <summary>It lacks writes, and has heard of them on the bus.</summary>
    Lags,
    Hangs,

    /// <summary>It answers the gate, and then no more.</summary>
    FallsSilent,

    /// <summary>Its pod is gone, and its name too.</summary>
    Gone,
    TookOver,

    /// <summary>The killed node had saved the same epoch, as it does to take slots, but had not announced it.</summary>
    TookOverInTie,

    /// <summary>It was told to forget the killed node.</summary>
    Forgot,
}

enum VolumeState
{
    AsLeft,
    Empty,

    /// <summary>The server ran without its append-only file after it wrote it.</summary>
    Outdated,
    DamagedEnd,

    /// <summary>A full volume has left zeros between two commands.</summary>
    Hole,
    TooNew,

    /// <summary>The newer server ended before it had met any other.</summary>
    TooNewBeforeJoining,
    OfAnotherCluster,
}

/// <summary>What the gate does.</summary>
/// <param name="Wait">What it waits for last; null if it does not wait.</param>
/// <param name="Start">The server that runs in the end; null if none does.</param>
sealed record GateAnswer(string? Wait, string? Start)
{
    /// <summary>A container that has failed so often is not started again.</summary>
    public const int MostStarts = 2;

    /// <summary>How often the container ended with an error.</summary>
    public int Failures { get; init; }

    /// <summary>Whether the server announces another address than its pod's.</summary>
    public bool IsAtService { get; init; }

    /// <summary>Whether the server gives no replica a copy.</summary>
    public bool HoldsCopies { get; init; }
}
