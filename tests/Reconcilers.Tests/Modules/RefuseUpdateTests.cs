using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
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
        { "a webhook has replaced the image", Loaded(Open, 0).StatefulSet(0, Pinned).StatefulSet(1, Pinned) },
        { "a module in use is removed", Unwanted(Open).Searched(SearchProgress.Found) },
        {
            "its image goes too", Unwanted(Open).Wants(OtherImage).Searched(SearchProgress.Found),
            "refuses: ModuleInUse"
        },
        { "module and image may go", Unwanted(Leaving).Wants(OtherImage) },
    };

    public static IEnumerable<TheoryDataRow<string>> Situations => Table.Rows;

    [Theory]
    [MemberData(nameof(Situations))]
    public void Decides(string situation) => Table.Check(situation);

    static V1StatefulSet Pinned(V1StatefulSet set)
    {
        var (template, pod) = (set.Spec!.Template, set.Spec.Template.Spec!);
        pod = pod with { Containers = [pod.Containers[0] with { Image = "mirror/server@sha256:1" }] };
        return set with { Spec = set.Spec with { Template = template with { Spec = pod } } };
    }

    static RedisClusterSpec OtherImage(RedisClusterSpec spec) => spec with { Image = "redis:8.2" };
}
