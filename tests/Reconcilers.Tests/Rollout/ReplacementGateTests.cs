using System.Reflection;
using System.Reflection.Emit;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Volumes;
using static Slotwise.Reconcilers.Tests.Rollout.GivenUpdate;

namespace Slotwise.Reconcilers.Tests.Rollout;

public sealed class ReplacementGateTests
{
    const string Master = "orders-0-0";
    const string Replica = "orders-0-1";

    const string Go = "replaces";
    const string Quiet = "";
    const string HandsOver = "hands over";
    const string Waits = "Updating";
    const string Paused = "UpdatePaused";
    const string Full = "VolumeFull";
    const string Fork = "NoMemoryForFork";
    const string Copy = "AwaitingWholeCopy";
    const string Loses = "WouldLoseKeys";

    /// <summary>The answers are those for the classes Lost, Broken, Needed and Optional.</summary>
    static readonly Row[] Table =
    [
        new("all is well", Plain, [Go, Go, Go, Go]),

        // Paused
        new("updates are paused", Pause(Plain), [Go, Paused, Paused, Quiet]),
        new("updates are paused before the cluster has formed", Pause(Plain).NeverFormed(), [Go, Go, Go, Go]),

        // Template
        new("the next pod gets a new template", NewImage(3).Rolled(0), [Go, Go, Go, Quiet]),
        new("the next pod gets a refused image", Downgrade.Rolled(0), [Go, Waits, Waits, Quiet]),
        new("the refused image has not reached the shard", Downgrade, [Go, Go, Go, Quiet]),
        new("the next pod gets too little memory", Shrunk.Rolled(0), [Go, Waits, Waits, Quiet]),
        new("the pod has too little memory already", Shrunk.Rolled(0, 1), [Go, Go, Go, Quiet]),
        new(
            "the StatefulSet controller is behind",
            Plain.StatefulSet(0, set => set with { Metadata = set.Metadata with { Generation = 2 } }),
            [Go, Waits, Waits, Quiet]),

        // Other pods
        new("a server of another shard does not answer", Plain.Silent("orders-1-1"), [Go, Go, Go, Quiet]),
        new("the other replica does not answer", Two.Silent("orders-0-2"), [Go, Go, Waits, Quiet]),
        new("the other replica is out of sync", Two.Server("orders-0-2", OutOfSync), [Go, Go, Waits, Quiet]),
        new(
            "both replicas are out of sync",
            Two.Server(Replica, OutOfSync).Server("orders-0-2", OutOfSync),
            [Go, Go, Go, Quiet]),
        new(
            "the other replica lags",
            Two.Server(Master, server => server.Info["master_repl_offset"] = "2000000"),
            [Go, Go, Waits, Quiet]),

        // Append-only files
        new("the master's volume is full", Filled(VolumeLevel.Full), [Go, Go, Full, Quiet]),
        new("the master's volume is nearly full", Filled(VolumeLevel.NearlyFull), [Go, Go, Go, Go]),
        new("the other replica is writing its file", Two.Server("orders-0-2", WritesFile), [Go, Go, Waits, Quiet]),

        // Memory for a fork
        new("the master cannot fork", Plain.NearsLimit(Master), [Go, Fork, Fork, Quiet]),
        new(
            "the master cannot fork, and the replica is no copy",
            Plain.NearsLimit(Master).Server(Replica, OutOfSync),
            [Go, Go, Go, Quiet]),

        // The last copy
        new("the master does not answer", Plain.Silent(Master), [Copy, Copy, Waits, Quiet]),
        new(
            "the master is being deleted",
            Plain.Server(Master, server => server.IsTerminating = true),
            [Copy, Copy, Waits, Quiet]),
        new("the master's keys were deleted", Plain.Server(Master, server => server.Keys = 0), [Copy, Go, Copy, Quiet]),
        new("the pod is a master", Plain, [HandsOver, HandsOver, HandsOver, HandsOver], Master),
        new("the pod is a master with keys only in memory", Alone(null), [Loses, Loses, Loses, Quiet], Master),
        new("the pod is a master with its keys on a volume", Alone("1Gi"), [Go, Go, Go, Go], Master),
        new("that master is to lose its volume", Alone("1Gi"), [Copy, Copy, Copy, Quiet], Master, WithVolume: true),
        new("a replica is to lose its volume", Stored, [Go, Go, Go, Go], WithVolume: true),
        new("a silent master may have keys in memory", Stored.Silent(Master), [Copy, Copy, Waits, Quiet], Master),
        new("a master with a volume has exited", Stored.Ended(Master), [Go, Go, Waits, Quiet], Master),
        new("a master without a volume has exited", Plain.Ended(Master), [Copy, Copy, Waits, Quiet], Master),
        new("a master hangs since its restart", Hung(Alone(null)), [Go, Go, Waits, Quiet], Master),
        new("a silent replica has a master", Plain.Silent(Replica), [Go, Go, Go, Quiet]),
    ];

    public static TheoryData<string> Rows => [.. Table.Select(row => row.Situation)];

    static Given Plain => Given.Cluster(3);

    static Given Two => Given.Cluster(3, replicas: 2);

    static Given Stored => Given.Cluster(3, storage: "1Gi");

    static Given Downgrade => NewImage(3, spec => spec with { Image = "redis:6.2" });

    static Given Shrunk => NewImage(3, LessMemory).Servers(UsesMuchMemory);

    [Theory]
    [MemberData(nameof(Rows))]
    public void Each_class_meets_its_conditions(string situation)
    {
        var row = Table.Single(row => row.Situation == situation);
        var view = row.Given.Build();

        Assert.Equal(row.Answers, Enum.GetValues<ReplacementClass>().Select(kind => Ask(view, row, kind)));
    }

    /// <summary>Reads the compiled code, as the source need not name the type: <c>new(...)</c>, <c>with</c>.</summary>
    [Fact]
    public void Only_the_gate_creates_or_copies_the_step()
    {
        const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static
            | BindingFlags.Instance | BindingFlags.DeclaredOnly;
        byte[][] calls =
        [
            .. typeof(ReplacePod).GetConstructors().Select(constructor => Call(OpCodes.Newobj, constructor)),
            Call(OpCodes.Callvirt, typeof(ReplacePod).GetMethod("<Clone>$")!),
        ];

        var callers =
            from type in typeof(ReplacePod).Assembly.GetTypes()
            from method in type.GetMethods(All).Concat<MethodBase>(type.GetConstructors(All))
            let code = method.GetMethodBody()?.GetILAsByteArray() ?? []
            where calls.Any(call => code.AsSpan().IndexOf(call) >= 0)
            select type;

        Assert.Equal([typeof(ReplacementGate)], callers);

        static byte[] Call(OpCode code, MethodBase target) =>
            [(byte)code.Value, .. BitConverter.GetBytes(target.MetadataToken)];
    }

    static string Ask(ClusterView view, Row row, ReplacementClass kind)
    {
        var pod = view.Observation.Pods.Single(pod => pod.Name == row.Pod);
        var result = ReplacementGate.Decide(view, new(RolloutState.Of(view).Find(0)!, pod, kind, "a test")
        {
            Volume = row.WithVolume ? new(pod, view.Observation.ClaimOf(pod.Name), DeletionCause.Request) : null,
        });
        Assert.True(kind == ReplacementClass.Needed || result.Waits.All(wait => wait.IsLocal));
        return string.Concat(result.Steps
            .Select(step => step switch { ReplacePod => Go, Handover => HandsOver, _ => step.Description })
            .Concat(result.Waits.Select(wait => wait.Reason))
            .Concat(result.Refusals.Select(refusal => refusal.Reason)));
    }

    static Given Pause(Given given) => given.Wants(spec => spec with { Update = new() { Paused = true } });

    static Given Filled(VolumeLevel level) => Stored.Server(Master, server => server.Volume = level);

    static Given Alone(string? storage) => Given.Cluster(3, replicas: 0, storage)
        .Server(Master, server => server.Info["aof_enabled"] = storage is null ? "0" : "1");

    static Given Hung(Given given) => given.Silent(Master)
        .Server(Master, server => server.Container = new()
        {
            Name = ClusterNames.RedisContainer,
            RestartCount = 1,
            Started = false,
            State = new(Running: new() { StartedAt = Given.Now.AddMinutes(-3) }),
        })
        .Pod(Master, pod => pod with { IsUnresponsive = true });

    static void OutOfSync(GivenServer server) => server.Info["master_link_status"] = "down";

    static void WritesFile(GivenServer server) =>
        (server.Info["aof_enabled"], server.Info["aof_rewrite_in_progress"]) = ("1", "1");

    sealed record Row(string Situation, Given Given, string[] Answers, string Pod = Replica, bool WithVolume = false);
}
