using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Masters that are gone are replaced as soon as there is a sign that their process ended, by votes where there are any.</summary>
public sealed class PromotionTests
{
    /// <summary>How long it takes the kubelet to tell.</summary>
    const double Told = 3;

    [Theory]
    [InlineData(1, 1, "TAKEOVER")]
    [InlineData(1, 2, "TAKEOVER")]
    [InlineData(2, 1, "TAKEOVER")]
    [InlineData(3, 1, "FORCE")]
    [InlineData(3, 2, "FORCE")]
    public void A_master_whose_process_ended_is_replaced_at_once(int shards, int replicas, string mode)
    {
        var world = ClusterCase.Formed(shards, replicas);
        var master = world.Master(0);
        master.Kill();

        world.RunUntil(() => world.Servers.Any(server => server.View.IsMaster && server.View.Slots.Equals(master.View.Slots)), within: Told + 1);

        Assert.Equal([mode], world.Failovers);
        world.Settle();
        world.AssertWhole(shards, replicas);
    }

    /// <summary>The kubelet tells a second later.</summary>
    [Fact]
    public void A_master_is_replaced_when_nothing_listens_on_its_port_any_more()
    {
        var world = ClusterCase.Formed();
        world.Master(0).Kill();

        world.Pass();

        Assert.Equal(["FORCE"], world.Failovers);
    }

    /// <summary>Without a majority it takes proof, which only the kubelet has.</summary>
    [Fact]
    public void A_port_on_which_nothing_listens_is_no_proof()
    {
        var world = ClusterCase.Formed(2);
        var master = world.Master(0);
        master.Kill();
        world.Pass();
        Assert.Empty(world.Failovers);
        world.WaitUntil(() => world.Containers.Find(master.Name)!.Gate is { IsWaiting: true });
        world.Wait(Told);

        world.Pass();

        Assert.Equal(["TAKEOVER"], world.Failovers);
    }

    /// <summary>A network may refuse the operator; the replica of the master knows better.</summary>
    [Fact]
    public void A_master_that_its_replica_hears_is_not_replaced_because_the_operator_does_not()
    {
        var world = ClusterCase.Formed();
        world.Hide(world.Master(0));

        world.Run(30);

        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void A_master_whose_pod_is_gone_is_replaced_by_votes()
    {
        var world = ClusterCase.Formed();
        world.Delete<V1Pod>(world.Master(0).Name, grace: 0);

        world.Settle();

        Assert.Equal(["FORCE"], world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>The pod of the name is another one, and its server has come up already.</summary>
    [Fact]
    public void A_master_whose_pod_was_replaced_is_replaced_by_votes()
    {
        var world = ClusterCase.Formed(change: spec => spec with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) });
        var master = world.Master(0);
        world.Delete<V1Pod>(master.Name, grace: 0);
        world.WaitUntil(() => world.Servers.Any(server => server.Name == master.Name && server != master));

        world.Settle();

        Assert.Equal(["FORCE"], world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>It may live behind a partition: its peers decide together.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_master_that_only_does_not_answer_is_left_to_its_peers(int shards)
    {
        var world = ClusterCase.Formed(shards);
        var master = world.Master(0);
        world.CutOff(master);

        world.Run(4);
        Assert.Contains($"{master.Name} does not answer (its container runs)", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Run(20);

        Assert.Empty(world.Failovers);
        Assert.Equal(shards == 2, world.Master(0) == master);
    }

    /// <summary>A kubelet that was started again calls a container not started that has run for weeks; its server may only be busy.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_master_is_not_taken_for_ended_because_its_kubelet_was_started_again(int shards)
    {
        var world = ClusterCase.Formed(shards);
        world.End(world.Replica(0));
        world.Settle();
        world.End(world.Master(0));
        world.Settle();
        var master = world.Master(0);
        var before = world.Failovers.Count();
        world.CutOff(master);

        var pod = world.Pod(master.Name);
        Assert.Equal(1, pod.Status!.ContainerStatuses![0].RestartCount);
        world.Kubernetes.Store.Write(pod with { Status = pod.Status with { ContainerStatuses = [pod.Status.ContainerStatuses[0] with { Started = false }] } });
        world.Run(4);

        Assert.Equal(before, world.Failovers.Count());
        Assert.Contains($"{master.Name} does not answer (its container runs)", world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    /// <summary>Nobody takes the taint away when the host is back.</summary>
    [Fact]
    public void A_host_that_reports_is_not_out_of_service()
    {
        var world = ClusterCase.Formed(1);
        var master = world.Master(0);
        world.Vouch(world.HostOf(master.Name));
        world.CutOff(master);

        world.Run(20);

        Assert.Empty(world.Failovers);
    }

    /// <summary>A pod that is being deleted hands over by itself, as long as its container runs.</summary>
    [Fact]
    public void A_master_whose_pod_is_being_deleted_is_replaced_only_when_its_container_ended()
    {
        var world = ClusterCase.Formed();
        var master = world.Master(0);
        world.Hang(master);
        world.Delete<V1Pod>(master.Name);

        world.Run(3);
        Assert.Empty(world.Failovers);
        master.Kill();
        world.Settle();

        Assert.Equal(["FORCE"], world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>Right before, the address is asked once more.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_that_is_back_is_not_replaced(bool isBackBeforeTheNote)
    {
        var world = ClusterCase.Formed(startsAlways: true, change: ClusterCase.WithVolumes);
        var master = world.Master(0);
        master.Kill();
        if (!isBackBeforeTheNote)
        {
            world.Writing = Return;
        }

        world.Pass(isBackBeforeTheNote ? Return : null);

        Assert.Empty(world.Failovers);

        void Return()
        {
            if (world.Redis.Find(master.Address) is null)
            {
                world.Redis.Start(master.Setup);
            }
        }
    }

    /// <summary>All voters have one vote in an epoch: two at once would both fail, and could not try again for a minute.</summary>
    [Fact]
    public void Two_masters_are_replaced_one_after_the_other()
    {
        var world = ClusterCase.Formed(shards: 5);

        // In the first seconds masters still settle their epochs, and a replica that has missed that gets no votes.
        world.Wait(30);
        world.Master(0).Kill();
        world.Master(1).Kill();

        world.Pass();
        Assert.Single(world.Failovers);
        world.Settle();

        Assert.Equal(["FORCE", "FORCE"], world.Failovers);
        world.AssertWhole(5, 1);
    }

    /// <summary>Law 8: the operator may die before and after every single write.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Operators_that_die_bring_it_about(int shards)
    {
        var world = ClusterCase.Formed(shards);
        world.Master(0).Kill();
        world.CrashAtEveryWrite();

        world.Settle();

        Assert.NotEmpty(world.Failovers);
        Assert.NotEqual(0, world.Deaths);
        world.AssertWhole(shards, 1);
    }
}
