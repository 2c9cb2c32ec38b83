using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Fencing;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;

namespace Slotwise.Operator.Hosting;

static class RedisClusterHosting
{
    public static HostedKind Host(KindServices services)
    {
        var (options, place, api, redis, routes, events, telemetry, loggers, time) = services;
        var (informers, image, jobs) = (services.Clusters, services.Image, services.Jobs);
        var (caches, log) = (informers.Caches, loggers.CreateLogger<RedisClusterController>());
        var gateways = new GatewayObserver(caches, routes, image.TryFind);
        var observer = new ClusterObserver(caches, redis, time) { Gateways = gateways, Jobs = jobs, Place = place };
        var passwords = new RandomPasswordSource();
        var fences = new FenceWatch(new(caches, api, redis, passwords, events, time, log));
        var memory = new MemoryGuard(redis, time);
        var heartbeats = new Heartbeats(redis, time);
        var passes = new RedisClusterController(caches, observer, api, redis, passwords, events, time, log)
        {
            Figures = telemetry?.Clusters,
            Fences = fences,
            Memory = memory,
            Successors = new(),
            Heartbeats = heartbeats,
        };
        var controller = new Controller<RedisCluster>(
            passes, RedisClusterController.Options, time, loggers.CreateLogger<Controller<RedisCluster>>());
        informers.Attach(controller);
        heartbeats.Missed = memory.Changed = routes.Changed = image.Changed = cluster => controller.Queue.Add(cluster);
        jobs.Changed += cluster => controller.Queue.Add(cluster);

        // A kubelet tells a second later that a process ended, and clients wait for a new master.
        redis.OnLost = uid =>
        {
            if (caches.FindClusterOf(uid) is { } cluster)
            {
                controller.Queue.Add(cluster);
            }
        };
        return new HostedKind(nameof(RedisCluster), informers.All, controller.Queue, fences.Beside(controller.RunAsync))
        {
            EndAsync = () => Task.WhenAll(
                passes.DismissServersAsync(options.Kubernetes.Namespace, CancellationToken.None), memory.FinishAsync()),
        };
    }
}
