using Slotwise.Entities;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Objects.ModuleStage;
using static Slotwise.Reconcilers.Tests.Modules.GivenModules;

namespace Slotwise.Reconcilers.Tests.Modules;

public sealed class RefuseUpdateTests
{
    static readonly RuleTable Table = new(RefuseUpdate.Plan)
    {
        { "a replica can try the module", Given.Cluster(2, 1).Wants(FromImage) },
        { "a master would try the module", Given.Cluster(2, 0).Wants(FromImage), "refuses: ModuleNeedsReplica" },
        { "a master would try the image", Loaded(Open, replicas: 0).Wants(OtherImage), "refuses: ModuleNeedsReplica" },
        { "the image changes without modules", Given.Cluster(2, 0).Wants(OtherImage) },
        { "only the registry differs", Loaded(Open, 0).Wants(spec => spec with { Image = $"mirror/{spec.Image}" }) },
        { "a module in use is removed", Unwanted(Open).Searched(SearchNote.Found) },
        { "its image goes too", Unwanted(Open).Wants(OtherImage).Searched(SearchNote.Found), "refuses: ModuleInUse" },
        { "module and image may go", Unwanted(Leaving).Wants(OtherImage) },
    };

    public static IEnumerable<TheoryDataRow<string>> Situations => Table.Rows;

    [Theory]
    [MemberData(nameof(Situations))]
    public void Decides(string situation) => Table.Check(situation);

    static RedisClusterSpec OtherImage(RedisClusterSpec spec) => spec with { Image = "redis:8.2" };
}
