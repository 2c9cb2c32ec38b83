using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Reconcilers;

namespace Slotwise.Operator.Hosting;

static class RedisRestoreHosting
{
    public static HostedKind Create(KindServices services)
    {
        var (clusters, jobs) = (services.Clusters, services.Jobs);
        var reconciler = new RedisRestoreController(
            clusters.Caches, jobs, services.Kubernetes, services.Events, services.Time);
        var controller = new Controller<RedisRestore>(
            reconciler,
            RedisClusterController.Options with { Workers = 4 },
            services.Time,
            services.Loggers.CreateLogger<Controller<RedisRestore>>());
        jobs.Changed += cluster => controller.Queue.Add(cluster);
        controller.WaitFor([.. clusters.All, .. jobs.All, .. jobs.RestoreInformers]);
        return new HostedKind(nameof(RedisRestore), jobs.RestoreInformers, controller.Queue, controller.RunAsync);
    }
}
