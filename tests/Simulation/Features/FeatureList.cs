using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Features;

/// <summary>The features whose effects the report counts.</summary>
static class FeatureList
{
    public static IReadOnlyList<Feature> All { get; } =
    [
        new("spec.backup", "a backup is completed", world => Completed(world).Any()),
        new("spec.backup.schedule", "a scheduled backup is completed", world =>
            Completed(world).Any(backup => backup.Metadata.Labels?.ContainsKey(RedisClusterLabels.Scheduled) == true)),
        new("spec.backup.keep", "a backup is deleted", world => world.Backups.Deleted.Count > 0),
        new("spec.backup.continuous", "writes are archived", Says("Archiving", "Archiving")),
        new("RedisBackup.pinned", "a pinned backup is completed", world =>
            Completed(world).Any(backup => backup.Spec.Pinned == true)),
        new(RestoreRequest.Kind, "a RedisRestore is completed", world => world.Restore?.Status?.State == "Completed"),
        new("spec.restoreFrom", "the restore ends", Says("Restored", "Restored")),
        new("spec.restoreFrom.startEmptyIfNoBackup", "the cluster starts empty", Says("Restored", "StartedEmpty")),
        new("spec.follow", "keys are copied", OnAServer(PlayedSource.HasKeysOn)),
        new("spec.follow.promote", "the cluster is promoted", Says("Following", "Promoted")),
        new("spec.follow.promote", "it is promoted by force", Says("Following", "PromotedByForce")),
        new(Succession.Kind, "the operator keeps the cluster closed", Says("ReadOnly", "HandedOver")),
        new("spec.readOnly", "writes are refused", OnAServer(one => one.Users!.HasRule(AclUser.Default, "-@write"))),
        new("spec.autoscaling", "a shard is added", world =>
            Owners(world) == world.Cluster?.Spec.Autoscaling?.MaxShards),
        new("spec.autoscaling", "it is removed again", world =>
            world.Cluster?.Spec.Autoscaling?.MinShards == world.WantedShards
            && Owners(world) == world.WantedShards
            && world.Effects.Contains("spec.autoscaling: a shard is added")),
        new("spec.modules", "a module is loaded", OnAServer(server => server.Setup.Modules.Count > 0)),
        new("spec.modules", "it has keys", OnAServer(server => ServerModule.All.Any(one => one.HasKeysOn(server)))),
        new("spec.modules", "it is removed after that", world =>
            world is { IsStoredReady: true, Servers.Count: > 0 }
            && world.Servers.All(server => server.Setup.Modules.Count == 0)
            && world.Effects.Contains("spec.modules: it has keys")),
        new("spec.shards", "slots move", world =>
            Owners(world) == world.WantedShards && world.WantedShards != world.Scenario.Shape.Shards),
        new("spec.rebalance.by", "slots are chosen by weight", Writes("+slot-goal")),
        new("spec.resources", "a pod is resized in place", Writes("Pod/resize")),
        new("spec.storage.maxSize", "a volume grows by half", world =>
            world.Kubernetes.Caches.Claims.List().Any(claim => $"{VolumeClaims.CapacityOf(claim)}" == "1536Mi")),
        new("spec.storage.storageClassName", "a volume is replaced", ReplacesVolume),
        new(HostRemoval.Kind, "a lost volume is replaced", ReplacesVolume),
        new(HostRemoval.Kind, "a replica moves", Writes("MoveReplica")),
        new("slotwise.dev/replace", "a pod is replaced", Writes("ReplacePod")),
        new("spec.update", "a pod is replaced", Writes("delete Pod")),
        new("spec.scheduling.priorityClassName", "a pod has it", OnAPod(pod => pod.Spec!.PriorityClassName == "high")),
        new("spec.podTemplate", "a pod has it", OnAPod(pod => pod.Metadata.Labels!.ContainsKey("team"))),
        new("spec.metrics", "a pod has an exporter", OnAPod(pod => pod.Spec!.Containers.Count > 1)),
        new("spec.networkPolicy", "the policy is written", Writes("NetworkPolicy")),
        new("spec.auth.enabled", "a password is demanded", OnAServer(server =>
            server.Users!.IsOn(AclUser.Default) && !server.Users.LetsInWithoutPassword(AclUser.Default))),
        new("spec.users", "a server has the user", OnAServer(server => server.Users!.IsOn("reader"))),
        new("spec.tls", "the bus is encrypted", OnAServer(server => server.Tls.OnBus is not null)),
        new("spec.tls.certManager", "a server has the certificate", OnAServer(server => server.Tls.Own is not null)),
        new("spec.access", "the cluster is exposed", Says("Exposed", "Exposed")),
        new("spec.announce", "a Service is announced", OnAServer(one => one.Config.AnnouncedIp != one.Address)),
        new("spec.recovery.nodeLoss", "a master is fenced", OnAServer(server => server.Config.MinReplicasToWrite == 1)),
        new("slotwise.dev/restart", "a pod is replaced", Writes("delete Pod")),
        new("slotwise.dev/take-over", "a failover is asked for", Writes("RequestedHandover: CLUSTER FAILOVER")),
        new("slotwise.dev/start-empty", "the server starts", OnAServer(server =>
            server.Setup.ConfigFile.Contains("resigned", StringComparison.Ordinal))),
        Answer("approve-rebalance", "slots move", world => Owners(world) > world.Scenario.Shape.Shards),
        Answer("release-backups", "the backup is deleted", world =>
            world.Backups.Deleted.Contains(world.Backups.Held!)),
        Answer("accept-findings", "the cluster is promoted", Says("Following", "Promoted")),
        Answer("replace-keys", "keys are copied", OnAServer(PlayedSource.HasKeysOn)),
        Answer("accept-half-restore", "clients may read", OnAServer(server => server.Users!.LetClientsRead)),
        Answer("approve-recovery", "the restore ends", Says("Restored", "Restored")),
        Answer("reopen", "clients may write", OnAServer(server => server.Users!.LetClientsWrite)),
    ];

    public static List<Feature> DrawnBy(Scenario scenario)
    {
        var causes = DrawnFields.Of(scenario).Concat(scenario.Incidents.Select(one => one.What.Word)).ToList();
        return [.. All.Where(feature => causes.Contains(feature.Cause))];
    }

    static Feature Answer(string name, string effect, Func<RunWorld, bool> hasActed) => new(
        $"slotwise.dev/{name}",
        effect,
        world => world.Cluster?.Metadata.Annotations?.ContainsKey($"slotwise.dev/{name}") == true && hasActed(world));

    static Func<RunWorld, bool> Says(string type, string reason) => world => world.ConditionOf(type)?.Reason == reason;

    static Func<RunWorld, bool> OnAServer(Func<ServerProcess, bool> holds) => world => world.Servers.Any(holds);

    static Func<RunWorld, bool> OnAPod(Func<V1Pod, bool> holds) =>
        world => world.Servers.Any(server => world.PodOf(server.Name) is { } pod && holds(pod));

    static Func<RunWorld, bool> Writes(string words) =>
        world => world.Points.Keys.Any(write => write.Contains(words, StringComparison.Ordinal));

    static bool ReplacesVolume(RunWorld world) => Writes("ReplacePod: delete PersistentVolumeClaim")(world);

    static int Owners(RunWorld world) => world.Servers.Count(server => !world.SlotsOf(server).IsEmpty);

    static IEnumerable<RedisBackup> Completed(RunWorld world) =>
        world.BackupResources.Where(backup => backup.Status?.State == "Completed");
}
