using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Volumes;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Volumes;

public sealed class RecreateStatefulSetsTests
{
    const string Waits = "waits: ReplacingStatefulSet";
    const string RemovesCopy = "remove the saved StatefulSet from PersistentVolumeClaim data-orders-0-0";

    static readonly RuleTable Beginning = new(RecreateStatefulSets.Plan)
    {
        { "the cluster has no volumes", Given.Cluster(2) },
        { "the StatefulSets have the wanted size", Stored },
        { "the volumes have grown", Larger, Recreates(0) },
        { "the first StatefulSet has the new size", Larger.StatefulSet(0, HasGrown), Recreates(1) },
        {
            "smaller volumes were grown by hand",
            Stored.StatefulSet(0, HasGrown).StatefulSet(1, HasGrown)
        },
        { "the nodes do not agree on the slots", Larger.Server("orders-0-0", master => master.Slots = SlotSet.Empty) },
        { "the pods are to be replaced first", Larger.Wants(spec => spec with { Image = "redis:7.2" }) },
        { "a claim is missing", Larger.Claim("orders-0-0", _ => null), Recreates(0) },
        { "the servers remember a failover", FailedOver(secondsAgo: 50), Waits },
        { "the servers have forgotten a failover", FailedOver(secondsAgo: 70), Recreates(0) },
    };

    static readonly RuleTable Finishing = new(RecreateStatefulSets.Finish)
    {
        { "no StatefulSet is being recreated", Stored },
        {
            "the StatefulSet was saved and not deleted",
            Saved,
            RemovesCopy
        },
        { "the StatefulSet is being deleted", Saved.StatefulSet(0, IsBeingDeleted), Waits },
        { "the StatefulSet is gone", Saved.StatefulSet(0, _ => null), "apply StatefulSet orders-0", Waits },
        {
            "the new StatefulSet has no notes yet",
            Saved.StatefulSet(0, IsNew).StatefulSet(0, HasNoNotes),
            "restore the annotations of StatefulSet orders-0", Waits
        },
        { "the new StatefulSet has its notes", Saved.StatefulSet(0, IsNew), RemovesCopy },
        { "what is saved cannot be read", Stored.Claim("orders-0-0", claim => Save(claim, "{")), RemovesCopy },
        {
            "what is saved is of an earlier cluster",
            Stored.Claim("orders-0-0", claim => Save(claim, """{"metadata":{"name":"orders-0"},"spec":{}}""")),
            RemovesCopy
        },
    };

    public static IEnumerable<TheoryDataRow<string>> BeginningRows => Beginning.Rows;

    public static IEnumerable<TheoryDataRow<string>> FinishingRows => Finishing.Rows;

    static Given Stored => Given.Cluster(2, storage: "1Gi");

    static Given Larger => Stored.Wants(spec => spec with { Storage = new() { Size = new Quantity("2Gi") } });

    /// <summary>The StatefulSet of shard 0 is saved on the claim of its first pod.</summary>
    static Given Saved => Larger.Observed(observation =>
    {
        var live = observation.Objects.StatefulSets[0];
        var copy = SavedStatefulSet.AnnotationFor(StatefulSets.Build(observation.Cluster, 0), live).Text!;
        var claims = observation.Objects.Claims
            .Select(claim => claim.Metadata.Name == "data-orders-0-0" ? Save(claim, copy) : claim);
        return observation with { Objects = observation.Objects with { Claims = [.. claims] } };
    });

    [Theory]
    [MemberData(nameof(BeginningRows))]
    public void Begins(string situation) => Beginning.Check(situation);

    [Theory]
    [MemberData(nameof(FinishingRows))]
    public void Finishes(string situation) => Finishing.Check(situation);

    [Fact]
    public void A_kill_during_a_move_stays_recorded_while_the_first_StatefulSet_cannot_show_that_move()
    {
        Assert.False(ForgetsKill(Saved.StatefulSet(0, _ => null)));
        Assert.False(ForgetsKill(Saved.StatefulSet(0, IsNew).StatefulSet(0, HasNoNotes)));
        Assert.True(ForgetsKill(Saved.StatefulSet(0, IsNew)));

        static bool ForgetsKill(Given given)
        {
            var kill = new MoveKill(Given.Now, "orders-1-0", 2, 2, 0, "redis:7.0", HasRecovered: true);
            return MoveKills.Record(given.Noted(1, MoveKill.Annotation.Name, $"{kill}").Build()).Steps.Count > 0;
        }
    }

    static string Recreates(int shard) => $"recreate StatefulSet orders-{shard}: volumes of 2Gi instead of 1Gi";

    static V1StatefulSet HasGrown(V1StatefulSet set)
    {
        var template = VolumeClaims.TemplateOf(set)!;
        var spec = template.Spec! with { Resources = new() { Requests = VolumeClaims.StorageRequest(new Quantity("2Gi")) } };
        return set with { Spec = set.Spec! with { VolumeClaimTemplates = [template with { Spec = spec }] } };
    }

    static Given FailedOver(double secondsAgo)
    {
        var (candidate, master) = (new GivenServer(0, 0).Id, new GivenServer(0, 1).Id);
        var note = new FailoverEntry(candidate, master, Given.Now.AddSeconds(-secondsAgo));
        return Larger.Noted(0, FailoverHistory.Annotation.Name, note.ToString());
    }

    static V1PersistentVolumeClaim Save(V1PersistentVolumeClaim claim, string copy) => claim with
    {
        Metadata = claim.Metadata with
        {
            Annotations = new SortedDictionary<string, string>(StringComparer.Ordinal)
            {
                [SavedStatefulSet.Annotation.Name] = copy,
            },
        },
    };

    static V1StatefulSet IsBeingDeleted(V1StatefulSet set) =>
        set with { Metadata = set.Metadata with { DeletionTimestamp = Given.Now } };

    static V1StatefulSet IsNew(V1StatefulSet set) => set with { Metadata = set.Metadata with { Uid = "new-uid" } };

    static V1StatefulSet HasNoNotes(V1StatefulSet set) =>
        set with { Metadata = set.Metadata with { Annotations = null } };
}
