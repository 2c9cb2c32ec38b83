using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Simulation.Reconciles;

/// <summary>The controller knows its background watchers only as a list of <see cref="IClusterWatcher"/>.</summary>
public sealed class ClusterWatchersTests
{
    readonly List<string> _calls = [];

    [Fact]
    public void A_reconcile_calls_every_watcher_in_the_order_of_the_list()
    {
        var world = Watched(new Recorder("a", _calls), new Recorder("b", _calls));

        world.Pass();

        Assert.Equal(
            [
                "a begins", "b begins", "a finds", "b finds", "a sees", "b sees", "a prepares", "b prepares",
                "a ends", "b ends",
            ],
            _calls);
    }

    [Fact]
    public void Every_watcher_forgets_a_deleted_cluster()
    {
        var world = Watched(new Recorder("a", _calls), new Recorder("b", _calls));

        world.Delete<RedisCluster>("orders");
        world.Pass();

        Assert.Equal(["a begins", "b begins", "a forgets", "b forgets"], _calls);
    }

    [Fact]
    public void A_requested_handover_waits_until_every_watcher_is_prepared()
    {
        var objector = new Recorder("a", _calls) { Objects = true };
        var world = Watched(objector, new Recorder("b", _calls));
        var replica = world.Replica(0);

        var now = HandoverRequest.ValueAt(world.Simulator.Time.GetUtcNow());
        var patch = $$"""{ "metadata": { "annotations": { "slotwise.dev/take-over": "{{now}}" } } }""";
        world.Patch<V1Pod>(replica.Name, patch);
        world.RunUntil(() => _calls.Contains("b is asked"));
        Assert.Empty(world.Failovers);

        objector.Objects = false;
        world.RunUntil(() => replica.View.IsMaster);
    }

    [Fact]
    public async Task Every_watcher_runs_beside_the_controller_and_delays_the_shutdown()
    {
        Recorder[] recorders = [new("a", _calls), new("b", _calls)];
        var watchers = new ClusterWatchers(recorders);

        await watchers.WithBackgroundLoop(_ => Task.CompletedTask)(CancellationToken.None);
        var finishing = watchers.FinishAsync();
        recorders[0].Finished.SetResult();

        Assert.Equal(["a runs", "b runs"], _calls.Order());
        Assert.False(finishing.IsCompleted);
        recorders[1].Finished.SetResult();
        await finishing;
    }

    [Fact]
    public void A_watcher_that_always_throws_is_reported_and_delays_no_failover()
    {
        var world = ClusterCase.Formed(shards: 1);
        var faults = new List<Exception>();
        world.Watchers = new([new Broken(), new Recorder("b", _calls)], (_, _, fault) => faults.Add(fault));
        var replica = world.Replica(0);

        world.End(world.Master(0));
        world.RunUntil(() => replica.View.IsMaster);

        Assert.Equal(["b begins", "b finds", "b sees", "b prepares", "b ends"], _calls.Take(5));
        Assert.Equal(_calls.Count(call => call != "b is asked"), faults.Count);
        world.AssertNoKeyLost();
    }

    static ClusterCase Watched(params IClusterWatcher[] watchers)
    {
        var world = ClusterCase.Formed(shards: 1);
        world.Watchers = new(watchers);
        return world;
    }

    sealed class Broken : IClusterWatcher
    {
        public void BeforeReconcile(NamespacedName key) => throw new InvalidOperationException();

        public ClusterObservation AddFindings(ClusterObservation observation) => throw new InvalidOperationException();

        public void BeforePlan(ClusterView view) => throw new InvalidOperationException();

        public Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context) =>
            Task.FromException(new InvalidOperationException());

        public void AfterReconcile(ClusterView view) => throw new InvalidOperationException();

        public void Forget(NamespacedName key) => throw new InvalidOperationException();
    }

    sealed class Recorder(string name, List<string> calls) : IClusterWatcher
    {
        /// <summary>Whether it refuses every interruption of replication.</summary>
        public bool Objects { get; set; }

        public TaskCompletionSource Finished { get; } = new();

        public void BeforeReconcile(NamespacedName key) => calls.Add($"{name} begins");

        public ClusterObservation AddFindings(ClusterObservation observation) => Record("finds", observation);

        public void BeforePlan(ClusterView view) => calls.Add($"{name} sees");

        public Task BeforeStepsAsync(ClusterView view, IReadOnlyList<IStep> steps, StepContext context) =>
            Record("prepares", Task.CompletedTask);

        public Task<bool> TryPrepareInterruptionAsync(
            NamespacedName key, IReadOnlyList<ServerReference> servers, CancellationToken cancellationToken) =>
            Record("is asked", Task.FromResult(!Objects));

        public void AfterReconcile(ClusterView view) => calls.Add($"{name} ends");

        public void Forget(NamespacedName key) => calls.Add($"{name} forgets");

        public Func<CancellationToken, Task> WithBackgroundLoop(Func<CancellationToken, Task> work) =>
            token => Record("runs", work(token));

        public Task FinishAsync() => Finished.Task;

        T Record<T>(string call, T result)
        {
            calls.Add($"{name} {call}");
            return result;
        }
    }
}
