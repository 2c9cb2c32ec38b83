using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Entities.Json;
using Slotwise.Kubernetes.Api;
using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Runs;

/// <summary>A user who orders a restore in place, and approves it whenever it asks.</summary>
public sealed partial class RunWorld
{
    const string RestoreName = "undo";
    const string AcceptHalf = "accept-half-restore";

    /// <summary>A master that clients could read while the Job of an exact restore wrote to it.</summary>
    public string? OpenDuringRestore { get; set; }

    /// <summary>Whether the mistake has happened that the restore undoes.</summary>
    public bool HasDamagedKeys { get; set; }

    /// <summary>The master to which a Job has last written all <see cref="RestoredKeys"/>.</summary>
    public ServerProcess? RestoredOn { get; set; }

    public RedisRestore? Restore => Kubernetes.Store.List<RedisRestore>().FirstOrDefault();

    bool HasRestores => Scenario.Incidents.Any(incident => incident.What is RestoreRequest);

    public void ApplyRestore(string spec)
    {
        var restore = new RedisRestore
        {
            Metadata = Named(RestoreName),
            Spec = JsonSerializer.Deserialize(spec, RedisClusterJson.Default.RedisRestoreSpec)!,
        };
        var options = new ApplyOptions { FieldManager = "user" };
        AsUser("applies a restore", () => Kubernetes.User.ApplyAsync(restore, options, CancellationToken.None));
    }

    /// <summary>A user who is going to accept half a restore deletes the RedisRestore in the middle.</summary>
    void AttendRestore()
    {
        if (Restore?.Status?.Approval is { } word && word != RedisRestore.Approve.Read(Restore))
        {
            TryAnnotate<RedisRestore>(RestoreName, "approve-restore", word);
        }
        else if (Restore is not null && _answers.Contains(AcceptHalf) && Servers.Any(InPlacePlay.IsMarked))
        {
            DeleteAsUser<RedisRestore>(RestoreName);
        }
    }

    /// <summary>In a cluster that waits for its user, a restore waits for longer than a world lasts.</summary>
    void WithdrawEndlessRestore()
    {
        if (Restore is { Status.State: not ("Completed" or "Failed") }
            && (Cluster is null || ConditionOf("Stalled") is { Status: "True", Reason: not "HalfRestored" }))
        {
            DeleteAsUser<RedisRestore>(RestoreName);
        }
        else if (Restore is null or { Status.State: "Completed" or "Failed" }
            && FindWordAfter($"{AcceptHalf}=") != RedisClusterAnnotations.AcceptHalfRestore.Read(Cluster))
        {
            TryAnswer(AcceptHalf);
        }
    }
}
