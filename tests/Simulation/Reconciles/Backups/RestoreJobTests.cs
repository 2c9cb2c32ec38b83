using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;

namespace Slotwise.Simulation.Reconciles.Backups;

/// <summary>No client sees half a restore, under an operator that dies at every write.</summary>
public sealed class RestoreJobTests
{
    static readonly RedisClusterRestore Source =
        new() { Store = new() { Volume = new() { ClaimName = "backups" } }, Id = "latest" };

    readonly ClusterCase _world = new();
    readonly JobModel _jobs;

    public RestoreJobTests()
    {
        _jobs = new JobModel(_world);
        _world.Expect(JobModel.Keys);
        _world.CrashAtEveryWrite();
        _world.Writing = () => Assert.True(_jobs.Finished > 0 || !_world.Redis.Running.Any(IsOpen));
        Create(Source);
    }

    [Fact]
    public void A_restore_runs_once_also_when_its_cluster_is_made_again()
    {
        AssertWhole("Restored");
        _world.Change(spec => spec with { RestoreFrom = Source with { Cluster = "another" } });
        AssertWhole("Restored");

        Recreate(Source);

        AssertWhole("KeysFound");
        Assert.Contains("kubectl delete pvc -l", _world.Condition("SpecWarning").Message);
    }

    [Fact]
    public void A_failed_restore_is_tried_again()
    {
        _jobs.Course = JobCourse.EndsBadly;
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "StoreRefused", within: 200);

        _jobs.Course = JobCourse.EndsWell;

        AssertWhole("Restored");
    }

    [Fact]
    public void A_restore_outlasts_a_master_and_its_Job()
    {
        StopHalfway();

        _world.End(_world.Master(0));
        _world.Delete<V1Job>("orders-slotwise-restore");
        _jobs.Course = JobCourse.EndsWell;

        AssertWhole("Restored");
    }

    [Fact]
    public void Half_a_restore_on_volumes_is_not_served_by_a_cluster_without_the_field()
    {
        StopHalfway();

        Recreate(source: null);
        _world.RunUntil(() => _world.Condition("Stalled").Reason == "HalfRestored", within: 200);
        _world.Run(60);

        Assert.DoesNotContain(_world.Servers, IsOpen);
        _jobs.Course = JobCourse.EndsWell;
        _world.Change(spec => spec with { RestoreFrom = Source });
        AssertWhole("Restored");
    }

    [Fact]
    public void A_restore_onto_existing_empty_volumes_begins_with_the_usual_maxmemory()
    {
        _world.RunUntil(() => _world.Caches.Claims.List().Count == 4);
        _world.Wait(5);
        Recreate(Source);
        _world.WaitUntil(() => _world.Caches.Clusters.Get(ClusterCase.Key) is not null);
        _world.Change(spec => spec with { Resources = Capacity.Tenants.Limit("100Mi") });

        _world.RunUntil(() => _jobs.HasBegun, within: 200);

        Assert.All(_world.Servers, server => Assert.Equal(60 << 20, server.Config.MaxMemory));
        AssertWhole("Restored");
    }

    static bool IsOpen(Redis.Server.ServerProcess server) => server.Users!.LetsInWithoutPassword("default");

    void Create(RedisClusterRestore? source) => _world.Create(
        ClusterCase.NewCluster(2, 1, spec => ClusterCase.WithVolumes(spec) with { RestoreFrom = source }));

    void Recreate(RedisClusterRestore? source)
    {
        _world.Delete<RedisCluster>(ClusterCase.Key.Name);
        _world.WaitUntil(() => _world.Caches.Pods.List().Count == 0, within: 200);
        Create(source);
    }

    void StopHalfway()
    {
        _jobs.Course = JobCourse.NeverEnds;
        _world.RunUntil(() => _jobs.HasBegun, within: 200);
        _world.Run(5);
    }

    void AssertWhole(string reason)
    {
        _world.Settle();
        _world.Run(10);
        var writes = _world.Writes;
        _world.Run(30);

        _world.AssertWhole(2, 1);
        Assert.Equal((reason, 1, writes), (_world.Condition("Restored").Reason, _jobs.Finished, _world.Writes));
        Assert.All(_world.Servers, server => Assert.True(IsOpen(server)));
        Assert.DoesNotContain(_world.Caches.Claims.List(), RestoreState.MayBePartlyRestored.Read);
        Assert.Empty(_world.Kubernetes.Store.List<V1Job>());
    }
}
