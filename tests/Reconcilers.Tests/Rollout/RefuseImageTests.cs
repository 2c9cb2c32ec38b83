using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Rollout.GivenUpdate;

namespace Slotwise.Reconcilers.Tests.Rollout;

public sealed class RefuseImageTests
{
    static readonly RuleTable Table = new(RefuseTemplate.Plan)
    {
        { "nothing is outdated", Given.Cluster(3) },
        { "nothing is outdated, and versions differ", Given.Cluster(3).Server("orders-1-0", Runs("7.2.0")) },
        { "a newer version is wanted", NewImage(3) },
        { "an older version is wanted", Wants("redis:6.2"), "refuses: DowngradeRefused" },
        { "the other product is wanted, which reads the data", Wants("valkey:7.2") },
        {
            "the other product is wanted, which does not read the data",
            Wants("valkey:8.1").Servers(Runs("7.4.0")),
            "refuses: DowngradeRefused"
        },
        {
            "the image stays, whose tag is below its server",
            Given.Cluster(3).Wants(LessMemory).Servers(Runs("8.0.2")).Servers(server => server.Image = "redis:7.0")
        },
        { "the name of the image does not say the version", Wants("registry.example/cache:latest") },
        {
            "the first new pod says that its version is older",
            Wants("registry.example/cache:latest").Rolled(0, 1)
                .Servers(Runs("7.2.0")).Server("orders-0-1", Runs("7.0.15")),
            "refuses: DowngradeRefused"
        },
        {
            "the first new pod says that its version is newer than the name",
            Wants("redis:6.2").Rolled(0, 1).Server("orders-0-1", Runs("7.2.0"))
        },
        {
            "the old image is wanted again before a master runs the new one",
            Given.Cluster(3).Rolled(0).Server("orders-0-1", Runs("7.2.0"))
        },
        {
            "only a master without slots is newer",
            Wants("redis:7.0.1")
                .Server("orders-2-0", Runs("7.2.0")).Server("orders-2-0", server => server.Slots = SlotSet.Empty)
        },
        {
            "a pod of the wanted image runs an unknown version",
            Wants("redis:9.0").Rolled(0, 1).Server("orders-0-1", Runs("9.0.0")),
            "refuses: UnsupportedVersion"
        },
        { "an outdated pod runs an unknown version", NewImage(3).Server("orders-0-1", Runs("6.0.0")) },
        { "all pods run an unknown version", Given.Cluster(3).Servers(Runs("6.0.0")), "refuses: UnsupportedVersion" },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Wants(string image) => Given.Cluster(3).Wants(spec => spec with { Image = image });

    static Action<GivenServer> Runs(string version) => server => server.Info["redis_version"] = version;
}
