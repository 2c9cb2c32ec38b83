using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Modules.SearchProgress;
using static Slotwise.Reconcilers.Objects.ModuleStage;
using static Slotwise.Reconcilers.Tests.Modules.GivenModules;

namespace Slotwise.Reconcilers.Tests.Modules;

public sealed class ModuleStateTests
{
    static readonly Entities.SecretKeyReference Password = new() { Name = "app" };

    /// <summary>The next stage, and how many pods are outdated now.</summary>
    static readonly RuleTable Table = new(view =>
        [$"{ModuleState.Of(view).Next.Text.Split(' ')[^1].Trim()} {RolloutState.Of(view).PodsLeft}".Trim()])
    {
        { "the image brings a module that nobody wants", Given.Cluster(2).Servers(Brings), "0" },
        { "the field is empty", Given.Cluster(2).Wants(spec => spec with { Modules = new() }), "0" },
        { "a module is added", Given.Cluster(2).Wants(FromImage), "4" },
        { "a replica of another shard lacks it", Loaded(Arriving).Server("orders-1-1", Brings), "Arriving 0" },
        { "a silent pod may lack it", Loaded(Arriving).Silent("orders-1-1"), "Arriving 0" },
        { "a pod has it only for its volume", Loaded(Arriving).LeftOver("orders-1-1"), "Arriving 0" },
        { "all have it", Loaded(Arriving), "Open 0" },
        { "a pod is lost afterwards", Loaded(Open).Silent("orders-1-1"), "Open 0" },
        { "it is taken back before it was open", Unwanted(Arriving).Server("orders-1-0", Brings), "Leaving 0" },
        { "its stage was lost with the Secret", Unwanted(Arriving), "Arriving 0" },
        { "the same with silent masters", Unwanted(Arriving).Silent("orders-0-0").Silent("orders-1-0"), "Arriving 0" },
        { "the same, and it has no keys", Unwanted(Arriving).Searched(Done), "Leaving 0" },
        { "it came with the volume of a master", Unwanted(Arriving).LeftOver("orders-1-0"), "Arriving 0" },
        { "it is removed", Unwanted(Open), "Open 0" },
        { "it is removed while all are down", Unwanted(Open).Servers(one => one.WhyNoAnswer = "down"), "Open 0" },
        { "it has keys", Unwanted(Open).Searched(Found), "Open 0" },
        { "the first search found nothing", Unwanted(Open).Searched(Done), "Closing 0" },
        {
            "the ACL file may still name its commands",
            Unwanted(Open).Wants(spec => spec with { Users = [new() { Name = "app", PasswordSecrets = [Password] }] })
                .Searched(Done),
            "Open 0"
        },
        { "a key came before it was closed", Unwanted(Closing).Searched(Found), "Open 0" },
        { "the last search found nothing", Unwanted(Closing).Searched(Done), "Leaving 0" },
        {
            "a master has restarted since the last search",
            Unwanted(Closing).Searched(Done).Pod("orders-0-0", pod =>
                pod with { Server = pod.Server! with { Info = RedisInfo.Parse("run_id:new") } }),
            "Closing 0"
        },
        { "it may go", Unwanted(Leaving), "Leaving 4" },
        {
            "a master kept it to read its volume",
            Unwanted(Leaving).Rolled(0, 0, 1).Rolled(1, 0, 1).LeftOver("orders-0-0"),
            "Leaving 1"
        },
        { "it is gone", Unwanted(Leaving).Rolled(0, 0, 1).Rolled(1, 0, 1).Servers(Brings), "0" },
        { "the removal is taken back early", Loaded(Closing).Silent("orders-1-1"), "Open 0" },
        { "the removal is taken back late", Loaded(Leaving).Server("orders-1-1", Brings), "Arriving 0" },
    };

    public static IEnumerable<TheoryDataRow<string>> Situations => Table.Rows;

    [Theory]
    [MemberData(nameof(Situations))]
    public void Decides(string situation) => Table.Check(situation);

    [Fact]
    public void Users_follow_the_stage_and_a_settled_cluster_needs_no_step()
    {
        Assert.Empty(ManageUsers.Plan(Loaded(Open).Build()).Steps);
        Assert.Equal(4, SetUsers(Unwanted(Closing)).Denied.Count);
        Assert.Empty(SetUsers(Loaded(Open).Closed()).Denied);
        Assert.True(Assert.Single(AddModules.Plan(Loaded(Open).Closed().Build()).Waits).BlocksReady);

        static SetUsers SetUsers(Given given) => (SetUsers)Assert.Single(ManageUsers.Plan(given.Build()).Steps);
    }
}
