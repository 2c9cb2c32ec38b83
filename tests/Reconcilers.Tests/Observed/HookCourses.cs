using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Observed.HookCourse;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>
/// The table that ties prestop.sh to the simulation's model of it. Both run from their first line to their last on a
/// virtual clock, and must do the same at the same tenth of a second. So a change to one of them alone fails.
/// </summary>
static class HookCourses
{
    const string Master = "orders-0-0";
    const string Replica = "orders-0-1";
    const string Second = "orders-0-2";
    const string Service = "orders-nodes.default.svc";

    /// <summary>Leaves the hook 10 s to wait.</summary>
    const int ShortGrace = HandoverLimits.ReservedSeconds + 10;

    static readonly string[] AllNames = [$"{Master}.{Service}", $"{Replica}.{Service}", Service];

    public static readonly SortedDictionary<string, HookCourse> All = WithChoices(new(StringComparer.Ordinal)
    {
        // ---- a master hands over
        ["a master's replica takes over"] = new(
            Master,
            [new(Healthy()), new(TakenOver()) { After = Asks }],
            "1.0 stands aside, 1.0 asks orders-0-1, 2.0 ends"),
        ["a master's replica does not take over"] = new(
            Master,
            [new(Healthy())],
            "1.0 stands aside, 1.0 asks orders-0-1, 8.0 steps back, 8.1 stands aside, 8.1 ends"),
        ["a master's replica is cut off while it takes over"] = new(
            Master,
            [new(Healthy()), new(Alone()) { After = Asks }, new(Healthy()) { At = 12 }],
            "1.0 stands aside, 1.0 asks orders-0-1, 8.0 steps back, 12.5 stands aside, 12.5 ends"),
        ["a master's replica ends for good while it takes over"] = new(
            Master,
            [new(Grace(Healthy(), ShortGrace)), new(Alone()) { After = Asks }],
            "1.0 stands aside, 1.0 asks orders-0-1, 8.0 steps back, 10.3 stands aside, 10.3 ends"),
        ["somebody else has a master's replica take over"] = new(
            Master, [new(Healthy()), new(TakenOver()) { At = 1 }], "1.0 stands aside, 2.2 ends")
        { MasterFor = 100 },
        ["slots that leave a master stay open"] = new(
            Master,
            [new(Healthy().Server(Master, master => master.Migrating = [(0, "orders-1-0")]))],
            "64.8 stands aside, 64.8 ends"),
        ["slots that leave stay open, and the replica has their marks"] = new(
            Master,
            [
                new(Healthy()
                    .Server(Master, master => master.Migrating = [(0, "orders-1-0")])
                    .Server("orders-0-1", replica => replica.Migrating = [(0, "orders-1-0")])),
                new(TakenOver()) { After = Asks },
            ],
            "9.8 stands aside, 9.8 asks orders-0-1, 10.8 ends"),
        ["slots that come to a master stay open"] = new(
            Master,
            [
                new(Healthy().Server(Master, master => master.Importing = [(9000, "orders-1-0")])),
                new(TakenOver()) { After = Asks },
            ],
            "9.8 stands aside, 9.8 asks orders-0-1, 10.8 ends"),
        ["the voters forget a master's last handover in a moment"] = new(
            Master,
            [new(Healthy()), new(TakenOver()) { After = Asks }],
            "4.3 stands aside, 4.3 asks orders-0-1, 5.3 ends")
        { StoodDown = 27 },

        // ---- masters take turns
        ["a master with later slots stops too"] = new(
            Master,
            [new(Aside(Healthy(), "orders-1-0")), new(TakenOver()) { After = Asks }],
            "1.0 stands aside, 2.0 asks orders-0-1, 3.0 ends"),
        ["a master with earlier slots stops too"] = new(
            "orders-1-0",
            [new(Aside(Healthy(), Master)), new(Aside(TakenOver(), Master)) { At = 4 }],
            "1.0 stands aside, 4.0 asks orders-1-1")
        { Until = 5 },
        ["a master with earlier slots never hands over"] = new(
            "orders-1-0", [new(Aside(Healthy(), Master))], "1.0 stands aside, 9.0 asks orders-1-1")
        { Until = 10 },

        // ---- a master cannot hand over
        ["the voters remember a master's last handover"] = new(Master, [new(Healthy())], "9.8 stands aside, 9.8 ends")
        { StoodDown = 1 },
        ["a master takes the cluster for failed"] = new(Master, [new(Failed())], "1.0 stands aside, 1.0 ends"),
        ["a master shall have no replica"] = new(
            Master, [new(Given.Cluster(3, replicas: 0))], "1.0 stands aside, 1.0 ends"),

        // ---- a master waits for a copy
        ["no replica comes within the grace period"] = new(
            Master, [new(Grace(Alone(), ShortGrace))], "10.9 stands aside, 10.9 ends"),
        ["no replica comes for a master with a volume"] = new(
            Master, [new(OnVolumes().Silent(Replica))], "30.7 stands aside, 30.7 ends"),
        ["no replica comes for a master that saves a dump"] = new(
            Master, [new(WithoutAof().Silent(Replica))], "30.7 stands aside, 30.7 ends"),
        ["no replica comes for a master that saves nothing on its volume"] = new(
            Master, [new(WithoutAof(save: "").Silent(Replica))], "")
        { Until = 33 },
        ["the operator dismisses a master"] = new(
            Master, [new(Alone()), new(Dismissed(Alone(), Master)) { At = 3 }], "3.2 ends"),
        ["the names of a master's cluster are gone"] = new(
            Master, [new(Alone()) { Denied = AllNames }], "39.5 stands aside, 39.5 ends"),
        ["a name server denies all names for as long as it remembers"] = new(
            Master, [new(Alone()) { Denied = AllNames }, new(Alone()) { At = 34 }], "")
        { Until = 41 },
        ["a name server denies only the names of pods"] = new(Master, [new(Alone()) { Denied = AllNames[..2] }], "")
        { Until = 41 },
        ["no name can be looked up"] = new(
            Master, [new(Alone()) { Denied = [.. AllNames, "kubernetes.default.svc"] }], "")
        { Until = 41 },

        // ---- a master redirects clients to a replica that they cannot know
        ["a master's next replica comes"] = new(
            Master, NextReplica(Alone()), "5.4 stands aside, 5.4 asks orders-0-1, 16.4 stands aside, 16.6 ends"),
        ["a master's next replica comes shortly before the deadline"] = new(
            Master,
            NextReplica(Grace(Alone(), ShortGrace)),
            "5.4 stands aside, 5.4 asks orders-0-1, 10.4 stands aside, 10.6 ends"),
        ["the operator dismisses a former master that redirects"] = new(
            Master,
            [.. NextReplica(Alone()), new(Dismissed(TakenOver(), Master)) { At = 8 }],
            "5.4 stands aside, 5.4 asks orders-0-1, 8.4 ends"),
        ["the new master dies while the former one redirects"] = new(
            Master,
            [
                .. NextReplica(Alone()),
                new(Aside(TakenOver(), Master).Silent(Replica)) { At = 8 },
                new(Alone()) { At = 10 },
                new(Healthy()) { At = 20 },
            ],
            "5.4 stands aside, 5.4 asks orders-0-1, 8.4 stands aside, 10.6 steps back, 10.6 steps back, "
            + "20.6 stands aside, 20.6 ends"),

        // ---- the hook's own server is silent
        ["a server waits at its gate"] = new(Master, [new(Healthy().Silent(Master))], "0.0 ends"),
        ["a server with a volume hangs"] = new(Master, [new(OnVolumes()) { Hung = Master }], "15.0 ends"),
        ["a server with keys in memory hangs"] = new(
            Master, [new(Grace(Healthy(), ShortGrace + 20)) { Hung = Master }], "31.0 ends"),
        ["a master with keys in memory is busy for long"] = new(
            Master,
            [new(Healthy()) { Hung = Master }, new(Healthy()) { At = 21 }, new(TakenOver()) { After = Asks }],
            "25.0 stands aside, 25.0 asks orders-0-1, 26.0 ends"),
        ["a master is busy for some seconds"] = new(
            Master,
            [new(Healthy()) { Hung = Master }, new(Healthy()) { At = 5 }, new(TakenOver()) { After = Asks }],
            "9.0 stands aside, 9.0 asks orders-0-1, 10.0 ends"),

        // ---- a master looks at its replica's hook
        ["a master's replica is deleted after it was chosen"] = new(
            Master,
            [new(Grace(Healthy(), ShortGrace)), new(Aside(Healthy(), Replica)) { After = StandsAside }],
            "1.0 stands aside, 1.0 steps back, 10.9 stands aside, 10.9 ends"),
        ["a master's replica has ended after it was chosen"] = new(
            Master,
            [new(Grace(Healthy(), ShortGrace)), new(Alone()) { After = StandsAside }],
            "1.0 stands aside, 1.0 steps back, 10.9 stands aside, 10.9 ends"),
        ["the replica of a master that cannot hand over is deleted at the last moment"] = new(
            Master,
            [new(Grace(Failed(), ShortGrace)), new(Aside(Failed(), Replica)) { After = StandsAside }],
            "1.0 stands aside, 1.0 steps back, 10.9 stands aside, 10.9 ends"),

        // ---- a replica looks at its master's hook
        ["a replica's master stays"] = new(Replica, [new(Healthy())], "0.0 stands aside, 0.2 ends"),
        ["a replica was the master a moment ago"] = new(Replica, [new(Healthy())], "0.0 stands aside, 1.2 ends")
        { StoodDown = 1 },
        ["a replica was the master between two probes"] = new(
            Replica,
            [new(Healthy().Server(Replica, replica => replica.Info["master_replid2"] = new string('a', 40)))],
            "0.0 stands aside, 1.2 ends"),
        ["a replica's master steps back"] = new(
            Replica, [new(Aside(Healthy(), Master)), new(Healthy()) { At = 1 }], "0.0 stands aside, 1.2 ends"),
        ["a replica's master stands aside and stays"] = new(
            Replica, [new(Aside(Healthy(), Master))], "0.0 stands aside, 25.2 ends"),
        ["a replica's master asks it to take over"] = new(
            Replica,
            [new(Grace(Aside(Healthy(), Master), ShortGrace)), new(Aside(TakenOver(), Master)) { At = 1 }],
            "0.0 stands aside, 1.2 steps back, 11.0 stands aside, 11.0 ends"),

        // ---- a replica has the last copy
        ["a replica's master ends without a handover"] = new(
            Replica,
            [
                new(Aside(Healthy(), Master)),
                new(Orphaned()) { At = 1 },
                new(TakenOver().Silent(Master)) { At = 3 },
                new(TakenOver()) { At = 8 },
                new(Healthy()) { After = Asks },
            ],
            "0.0 stands aside, 1.0 steps back, 3.2 steps back, 8.6 stands aside, 8.6 asks orders-0-0, "
            + "19.6 stands aside, 19.8 ends"),
        ["nobody promotes the last copy"] = new(
            Replica, [new(Grace(Orphaned(), ShortGrace))], "0.0 stands aside, 0.0 steps back, 10.0 ends"),
        ["the last copy is older than its master"] = new(
            Replica, [new(Grace(Aside(Orphaned(), Replica), ShortGrace))], "0.0 stands aside, 10.0 ends"),
        ["another replica replaces a replica's master"] = new(
            Replica,
            [
                new(Given.Cluster(3, replicas: 2).Silent(Master)),
                new(Promoted(Given.Cluster(3, replicas: 2), Second).Server(Replica, Follow(Second))) { At = 2 },
            ],
            "0.0 stands aside, 0.0 steps back, 2.0 stands aside, 2.2 ends"),
        ["another server has the address of a replica's master"] = new(
            Replica,
            [new(Grace(Orphaned(), ShortGrace).Server("orders-1-0", other => other.Address = "10.0.0.0"))],
            "0.0 stands aside, 0.0 steps back, 10.0 ends"),
        ["the operator dismisses the last copy"] = new(
            Replica,
            [new(Orphaned()), new(Dismissed(Orphaned(), Replica)) { At = 2 }],
            "0.0 stands aside, 0.0 steps back, 2.0 ends"),
        ["the names of the last copy's cluster are gone"] = new(
            Replica, [new(Orphaned()) { Denied = AllNames }], "0.0 stands aside, 0.0 steps back, 43.0 ends"),
        ["a replica without a master has no keys"] = new(
            Replica, [new(Orphaned().Server(Replica, replica => replica.Keys = 0))], "0.0 stands aside, 0.2 ends"),
        ["a replica without a master has a volume"] = new(
            Replica, [new(OnVolumes().Silent(Master))], "0.0 stands aside, 0.0 steps back, 30.0 ends"),
        ["a server has not joined"] = new(Replica, [new(Given.NewServers(3))], "0.0 stands aside, 0.2 ends"),
    });

    public static IEnumerable<TheoryDataRow<string>> Rows => All.Keys.Select(name => new TheoryDataRow<string>(name));

    /// <summary>Adds the choices of <see cref="HandoverSituations"/>, which the hook makes after a second.</summary>
    static SortedDictionary<string, HookCourse> WithChoices(SortedDictionary<string, HookCourse> courses)
    {
        foreach (var (name, (given, _, heir)) in HandoverSituations.All)
        {
            var scene = new HookScene(given);
            var acts = heir != HandoverSituations.Nobody ? $"1.0 stands aside, 1.0 asks {heir}"
                : HandoverSituations.Final.Contains(name) ? "1.0 stands aside, 1.0 ends"
                : "";
            courses.Add(name, new HookCourse(Master, [scene], acts)
            {
                Until = 1,
                StoodDown = HandoverSituations.SecondsSinceItStoodDown(scene.View) - 1,
                MasterFor = HandoverSituations.SecondsAsMaster(scene.View) - 1,
            });
        }

        return courses;
    }

    static HookScene[] NextReplica(Given alone) =>
        [new(alone), new(Healthy()) { At = 5 }, new(TakenOver()) { After = Asks }];

    static Given Healthy() => Given.Cluster(3);

    static Given OnVolumes() => Given.Cluster(3, storage: "1Gi");

    static Given WithoutAof(string save = "60 1") => OnVolumes().Wants(spec => spec with
    {
        Config = new Dictionary<string, IntOrString> { ["appendonly"] = "no", ["save"] = save },
    });

    static Given Alone() => Healthy().Silent(Replica);

    static Given Orphaned() => Healthy().Silent(Master);

    static Given Failed() => Healthy().Server(Master, master => master.IsOk = false);

    static Given TakenOver() => Promoted(Healthy(), Replica);

    static Given Promoted(Given given, string heir) => given
        .Server(heir, server => (server.Follows, server.Slots) = (null, SlotPartition.Split(3)[0]))
        .Server(Master, Follow(heir));

    static Action<GivenServer> Follow(string master) =>
        server => (server.Follows, server.Slots) = (master, SlotSet.Empty);

    static Given Aside(Given given, string pod) =>
        given.Server(pod, server => server.Flags = ClusterNodeFlags.NoFailover);

    static Given Dismissed(Given given, string pod) =>
        given.Server(pod, server => server.Config["proc-title-template"] = HandoverLimits.DismissedTitle);

    static Given Grace(Given given, int seconds) =>
        given.MadeFrom(spec => spec with { TerminationGracePeriodSeconds = seconds });
}
