using System.Net;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Simulation.Containers.Tests;
using Slotwise.Simulation.Operators;
using Slotwise.Simulation.Reconciles.Fencing;

namespace Slotwise.Simulation.Reconciles;

/// <summary>The fields step, pod and shard, as a reader of the JSON log sees them.</summary>
public sealed class StepLogTests
{
    readonly JsonLog _log = new();

    [Fact]
    public void A_failover_can_be_filtered_out_while_another_shard_hands_over()
    {
        var run = new ClusterRun(logger: _log) { NodeTimeout = 15000 };
        run.Run(3, 1, hasStorage: false, async () =>
        {
            await run.PassAsync(5);
            var (lost, promoted, requested) = (run.MasterOf(1), ReplicaOf(run, 1), ReplicaOf(run, 2));
            _log.Lines.Clear();

            run.Server(lost).Kill();
            await run.Kubernetes.User.MergePatchAsync<V1Pod>(
                "default", requested, TakeOver(run.Simulator.Time), subresource: null, CancellationToken.None);
            await run.UntilAsync(() => run.Server(promoted).View.IsMaster && run.Server(requested).View.IsMaster);
            await run.PassAsync(20);
            await run.UntilAsync(() => run.IsReady);

            var failover = _log.Where("shard", "1");
            var promotion = Assert.Single(failover, line => Is(line, "information", "promote-replica"));
            Assert.Equal(
                ["time", "level", "category", "message", "name", "namespace", "pod", "reconcileId", "shard", "step"],
                promotion.Select(field => field.Key));
            Assert.Equal(promoted, $"{promotion["pod"]}");
            Assert.Equal(
                $"asked {promoted} to replace {lost}: nothing listens on its port any more", $"{promotion["message"]}");
            Assert.Equal(
                _log.Lines.Where(line => line.ContainsKey("step") && $"{line["message"]}".Contains("orders-1")),
                failover);
            var handover = Assert.Single(_log.Lines, line => Is(line, "information", "requested-handover"));
            Assert.Equal((requested, "2"), ($"{handover["pod"]}", $"{handover["shard"]}"));
            Assert.InRange(
                _log.Lines.IndexOf(handover), _log.Lines.IndexOf(promotion), _log.Lines.IndexOf(failover[^1]));
        });
    }

    [Fact]
    public void The_takeover_by_the_fence_watcher_names_its_cluster_and_shard()
    {
        var run = new FencedRun(logger: _log);
        run.Run(3, 1, async () =>
        {
            var (master, replica) = run.Shard(1);

            run.Cut([master.Address]);
            await run.WatchAsync(6);

            var line = Assert.Single(_log.Where("shard", "1"), one => Is(one, "information", "replace-fenced-master"));
            Assert.StartsWith($"default/orders: {replica.Name} replaced {master.Name}", $"{line["message"]}");
            Assert.Equal(
                ("default", "orders", master.Name), ($"{line["namespace"]}", $"{line["name"]}", $"{line["pod"]}"));
        });
    }

    [Theory]
    [InlineData(HttpStatusCode.Forbidden, "warning")]
    [InlineData(HttpStatusCode.InternalServerError, "debug")]
    [InlineData(HttpStatusCode.Conflict, "debug")]
    public void A_step_that_does_not_succeed_names_its_pod_and_shard(HttpStatusCode answer, string level)
    {
        var world = ClusterCase.Formed();
        var replica = world.Replica(1).Name;
        world.Logger = _log;
        world.Refuse = _ => new KubernetesApiException(answer, new V1Status { Message = "injected" });

        world.Patch<V1Pod>(replica, TakeOver(world.Simulator.Time).ToJsonString());
        world.RunUntil(() => _log.Where("step", "requested-handover").Count > 0);

        var line = _log.Where("step", "requested-handover")[0];
        Assert.Equal((level, replica, "1"), ($"{line["level"]}", $"{line["pod"]}", $"{line["shard"]}"));
        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void An_intervention_of_the_memory_guard_names_its_pod_and_shard()
    {
        var world = ClusterCase.Formed();
        world.Logger = _log;
        world.Watchers = new([new Intervening("orders-2-1")]);

        world.Pass();

        var line = Assert.Single(_log.Where("level", "warning"));
        Assert.Equal(("orders-2-1", "2"), ($"{line["pod"]}", $"{line["shard"]}"));
    }

    [Fact]
    public void The_start_of_a_scale_out_belongs_to_no_shard()
    {
        var world = ClusterCase.Formed(shards: 1);
        world.Logger = _log;

        world.Change(spec => spec with { Shards = 2 });
        world.RunUntil(() => _log.Where("step", "move-slots").Count > 0);

        var start = Assert.Single(_log.Lines, line => Is(line, "information", "change-statefulset"));
        Assert.False(start.ContainsKey("shard"));
        Assert.Equal("0", $"{_log.Where("step", "move-slots")[0]["shard"]}");
    }

    static bool Is(JsonObject line, string level, string step) =>
        $"{line["level"]}" == level && $"{line["step"]}" == step;

    static string ReplicaOf(ClusterRun run, int shard) =>
        run.Redis.Running.First(server => server.View.Master?.Name == run.MasterOf(shard)).Name;

    static JsonObject TakeOver(TimeProvider time)
    {
        var annotations = new JsonObject { ["slotwise.dev/take-over"] = HandoverRequest.ValueAt(time.GetUtcNow()) };
        return new() { ["metadata"] = new JsonObject { ["annotations"] = annotations } };
    }

    sealed class Intervening(string pod) : IClusterWatcher
    {
        public ClusterObservation AddFindings(ClusterObservation observation) => observation with
        {
            Memory = MemoryReport.None with { Interventions = [new(Intervention.ClientBuffers, pod, 1)] },
        };

        public void Forget(NamespacedName key)
        {
        }
    }
}
