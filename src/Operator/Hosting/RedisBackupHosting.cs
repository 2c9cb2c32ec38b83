using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Reconcilers;

namespace Slotwise.Operator.Hosting;

static class RedisBackupHosting
{
    public static HostedKind Create(KindServices services)
    {
        var (clusters, jobs) = (services.Clusters, services.Jobs);
        var reconciler = new RedisBackupController(
            clusters.Caches, jobs, services.Kubernetes, services.OperatorEnvironment, services.Events, services.Time);
        var controller = new Controller<RedisBackup>(
            reconciler,
            RedisClusterController.Options with { Workers = 4 },
            services.Time,
            services.Loggers.CreateLogger<Controller<RedisBackup>>());
        jobs.Changed += cluster => controller.Queue.Add(cluster);
        clusters.ClusterChanged += cluster => controller.Queue.Add(cluster);
        controller.WaitFor([.. clusters.All, .. jobs.All]);
        return new HostedKind(nameof(RedisBackup), jobs.All, controller.Queue, controller.RunAsync);
    }
}
