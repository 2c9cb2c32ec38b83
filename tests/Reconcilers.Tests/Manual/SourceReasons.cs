using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.Manual;

/// <summary>
/// Finds the reasons of conditions and events in the source. They reach the status through helpers, tuples and
/// constants, so no list of calls would find them all. Instead every string that is one CamelCase word counts as a
/// reason, unless <see cref="NoReasons"/> says otherwise.
/// </summary>
static partial class SourceReasons
{
    /// <summary>The CamelCase strings that are no reasons, by file. Most are words of Kubernetes.</summary>
    public static readonly (string File, string[] Words)[] NoReasons =
    [
        ("AdoptTerminatingPods.cs", ["StatefulSet"]),
        ("NewClusterDefaults.cs", ["Container"]),
        ("VolumeClaims.cs", ["PersistentVolumeClaim"]),
        ("AnnounceAddresses.cs", ["Service"]),
        ("BackupPlan.cs", ["Stalled", "True", "Following", "Promotable"]),
        ("RestoreCluster.cs", ["Stalled"]),
        ("BackupStatus.cs", ["Ready", "Reconciling", "Stalled", "Failed"]),
        ("PodResize.cs", ["PodResizePending", "PodResizeInProgress", "Error", "RestartContainer", "BestEffort",
            "Guaranteed", "Burstable"]),
        ("JobObjects.cs", ["FallbackToLogsOnError", "Never", "OnRootMismatch", "RuntimeDefault"]),
        ("JobWatch.cs", ["Cancel"]),
        ("LabelSelectors.cs", ["In", "NotIn", "Exists"]),
        ("LoaderObjects.cs", ["Never"]),
        ("ReplacePod.cs", ["Retain"]),
        ("UserPasswordSecret.cs", ["Opaque"]),
        ("AuthoritySecret.cs", ["Opaque"]),
        ("JobObservation.cs", ["Succeeded", "Failed", "False", "Complete", "True"]),
        ("FollowerObjects.cs", ["Opaque", "Exists", "NoExecute"]),
        ("FollowerObservation.cs", ["ReplicaFailure", "PodScheduled", "False"]),
        ("ZoneSpread.cs", ["ScheduleAnyway"]),
        ("WorkerSecretSync.cs", ["Running"]),
        ("ArchiverObjects.cs", ["Opaque", "RollingUpdate"]),
        ("ArchiverObservation.cs", ["ReadWriteOncePod", "Failed", "ReplicaFailure"]),
        ("ArchiveStatus.cs", ["NeedsBase"]),
        ("StoreAffinity.cs", ["ReadWriteMany"]),
        ("JobMessages.cs", ["ApiDesign"]),
        ("JobSecret.cs", ["Opaque"]),
        ("JobSteps.cs", ["Background"]),
        ("RedisBackupController.cs", ["Backup"]),
        ("RedisRestoreController.cs", ["Restore"]),
        ("RestoreStatus.cs", ["Failed", "False"]),
        ("ModuleTypes.cs", ["ReJSON"]),
        ("PodServices.cs", ["None", "ClusterIP"]),
        ("CanonicalTemplate.cs", ["Ki", "Mi", "Gi", "Ti", "Pi", "Ei"]),
        ("ClusterInformers.cs", ["Ready", "True"]),
        ("Conditions.cs", ["True", "False"]),
        ("Credentials.cs", ["Opaque"]),
        ("EventRecorder.cs", ["Normal", "Warning"]),
        ("ExporterSidecar.cs", ["FallbackToLogsOnError", "Memory"]),
        ("ExposedCondition.cs", ["True"]),
        ("ExposureProblems.cs", ["Exposed", "ReplicaFailure", "True", "ContainerCreating", "PodInitializing", "Image", "Pending", "Running"]),
        ("ExternalServices.cs", ["PreferDualStack", "SingleStack"]),
        ("GatewayObjects.cs", ["Opaque", "RollingUpdate", "RuntimeDefault", "FallbackToLogsOnError"]),
        ("GatewayObservation.cs", ["Ready", "True"]),
        ("GrowVolumes.cs", ["Bound", "True"]),
        ("NodeObservation.cs", ["Ready", "True", "False", "ExternalIP", "InternalIP"]),
        ("AddVolumes.cs", ["Failed", "Succeeded"]),
        ("NodeFit.cs", ["PreferNoSchedule", "Exists", "In", "NotIn", "DoesNotExist", "Gt", "Lt"]),
        ("JobEvictions.cs", ["Ignore", "DisruptionTarget", "True"]),
        ("SchedulingWait.cs", ["PodScheduled", "True", "Pending"]),
        ("ReplaceStuckPods.cs", ["Bound"]),
        ("NormalStartup.cs", ["PersistentVolumeClaim"]),
        ("KeepServersInService.cs", ["Ready"]),
        ("FreeCapacityForPods.cs", ["Insufficient"]),

        // Only the message of this wait is reported, by MovePreconditions, under the reason of the operation that it
        // holds.
        ("PlanBuilder.cs", ["Healing"]),
        ("PodObservation.cs", ["Ready", "True", "False", "PodScheduled", "ContainerCreating", "PodInitializing"]),
        ("PodObservation.cs", ["ReadinessGatesNotReady"]),
        ("PodQuotaUsage.cs", ["Always", "Exists", "DoesNotExist", "In", "Terminating", "NotTerminating", "BestEffort", "NotBestEffort", "PriorityClass"]),
        ("Policies.cs", ["Ingress"]),
        ("PolicyIsolation.cs", ["Ingress"]),
        ("ProjectedCluster.cs", ["Bound"]),
        ("ProjectedServer.cs", ["Ready", "True"]),

        // The actions of events.
        ("RedisClusterController.cs", ["Start", "Reconcile", "Report"]),
        ("WatcherFaults.cs", ["Report"]),
        ("RedisPod.cs", ["OnRootMismatch", "RuntimeDefault", "FallbackToLogsOnError", "Memory"]),
        ("RefreshGateways.cs", ["Running"]),
        ("ReplacePasswords.cs", ["Running"]),
        ("ReplaceStatefulSet.cs", ["Orphan", "Bound"]),
        ("Progress.cs", ["True"]),
        ("CanaryPodFailure.cs", ["ContainerCreating", "ContainersNotReady"]),
        ("RollBackStorage.cs", ["Bound"]),
        ("ReportExporters.cs", ["Pending", "CrashLoopBackOff", "ContainerCreating", "PodInitializing"]),
        ("RequestCertificate.cs", ["Ready", "False"]),
        ("ServerObserver.cs", ["CrashLoopBackOff"]),
        ("ServerVersion.cs", ["Redis", "Valkey"]),
        ("ServiceMesh.cs", ["Istio", "Linkerd", "Consul", "Kuma"]),
        ("Services.cs", ["ClusterIP", "None", "PreferDualStack"]),
        ("StatefulSets.cs", ["Parallel", "OnDelete", "Retain", "ReadWriteOnce"]),
        ("StatusReport.cs", ["True", "False"]),
        ("CanaryEvaluator.cs", ["Failed", "Succeeded", "Unknown", "ContainerStatusUnknown"]),
        ("UnreadyPods.cs", ["Ready", "ReadinessGatesNotReady", "CrashLoopBackOff", "ContainerCreating", "PodInitializing"]),
        ("WaitForPods.cs", ["ContainerCreating", "PodInitializing", "PodScheduled", "False", "Bound"]),
    ];

    /// <summary>The reconcilers, and any other file that records events; without comments.</summary>
    public static IReadOnlyList<(string File, string Code)> Sources { get; } = ReadSources();

    /// <summary>The reasons that are no strings in the source: the kinds of operations.</summary>
    public static IEnumerable<string> Operations => Enum.GetNames<SlotOperationKind>();

    public static IEnumerable<string> All() => Sources
        .SelectMany(source => WordsIn(source.Code)
            .Except(NoReasons.Where(entry => entry.File == source.File).SelectMany(entry => entry.Words)))
        .Union(Operations)
        .Union(Enum.GetNames<Data.Failure>());

    /// <summary>The strings that are one CamelCase word, apart from the declarations of condition types.</summary>
    public static IEnumerable<string> WordsIn(string code) =>
        Word().Matches(ConditionType().Replace(code, "")).Select(match => match.Groups[1].Value);

    static List<(string File, string Code)> ReadSources()
    {
        var root = Path.Combine(Repository.Root, "src");
        return
        [
            .. from path in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
               let parts = Path.GetRelativePath(root, path).Split(Path.DirectorySeparatorChar)
               where !parts.Contains("obj") && !parts.Contains("bin")
               let code = Comment().Replace(File.ReadAllText(path), "")
               where parts[0] == "Reconcilers" || RecordsEvents().IsMatch(code)
               select (parts[^1], code),
        ];
    }

    [GeneratedRegex("\"([A-Z][a-z][A-Za-z0-9]*)\"")]
    private static partial Regex Word();

    [GeneratedRegex(@"(?<=class Conditions\s*\{)(\s*public const string \w+ = ""\w+"";)+")]
    private static partial Regex ConditionType();

    [GeneratedRegex(@"^\s*//.*$", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"\bEventType\.(Normal|Warning)\b")]
    private static partial Regex RecordsEvents();
}
