using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Runs;

/// <summary>Values that end a server, and values that are blamed for another fault.</summary>
public sealed partial class RunWorld
{
    /// <summary>The liveness probe has ended a server that hangs after this time.</summary>
    static readonly TimeSpan Hanging = TimeSpan.FromSeconds(180);

    /// <summary>A fatal value costs what a killed process costs. Law 14 judges who got the value.</summary>
    void NoteHarm(ServerProcess server) =>
        Hurt([server.Name], server.IsPaused ? Hanging : TimeSpan.Zero, losesMemory: true, losesVolume: false);

    /// <summary>
    /// All mistakes are corrected by now. So a value that is still blamed was on trial when a fault hit its server, and
    /// the user does what the condition says, once the status is about the corrected spec.
    /// </summary>
    void TryBlamedValuesAgain()
    {
        var map = Kubernetes.Caches.ConfigMaps.Get(Key with { Name = ClusterNames.ConfigMap(Key.Name) });
        if (Cluster?.Status?.ObservedGeneration == Cluster?.Metadata.Generation
            && CanaryAnnotation.Of(map).Tests.Any(trial => trial.Failure is { RefusedBy: null }))
        {
            var notes = new JsonObject { [CanaryAnnotation.Annotation.Name] = null };
            var patch = new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = notes } };
            AsUser("has blamed values tried again", () => Kubernetes.User.MergePatchAsync<V1ConfigMap>(
                Key.Namespace, ClusterNames.ConfigMap(Key.Name), patch, null, CancellationToken.None));
        }
    }
}
