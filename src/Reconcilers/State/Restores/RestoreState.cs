namespace Slotwise.Reconcilers.State;

/// <summary>
/// The state of a new cluster's <c>spec.restoreFrom</c>. Whether to restore is decided once, by a first ACL file that
/// locks all clients out. That lockout never returns, so a finished restore never runs again.
/// </summary>
public sealed class RestoreState
{
    /// <summary>Marks a PVC that may hold a partial restore. A later cluster on it locks clients out.</summary>
    public static readonly Annotation<bool> MayBePartlyRestored =
        new("slotwise.dev/restoring", StoredOn.Claim, Lasts.WhileNeeded, Codecs.Flag("true"));

    RestoreState(ClusterView view)
    {
        var seen = view.Observation;
        var users = ClientUsers.Read(seen.CredentialsSecret);
        WasLocked = users?.AreAwaitingRestore
            ?? (!seen.WasFormed
                && (view.Spec.RestoreFrom is not null || seen.Objects.Claims.Any(MayBePartlyRestored.Read)));
        JobRun?[] runs = [Find(hasLoader: true), Find(hasLoader: false)];
        Runs = [.. runs.OfType<JobRun>().Where(run => view.IsOurs(run.Job))];
        Orphans = [.. runs.OfType<JobRun>().Where(run => run.Job.Metadata.OwnerReferences is null or [])];
        Result = WasLocked ? FindResult(view) : users?.RestoreResult;

        JobRun? Find(bool hasLoader) => seen.Jobs?.Find(JobObjects.RestoreName(seen.Key.Name, hasLoader));
    }

    /// <summary>
    /// Whether the cluster's current ACL file locks clients out while <c>spec.restoreFrom</c> is loaded.
    /// </summary>
    public bool WasLocked { get; }

    /// <summary>Whether clients must stay locked out, as the restore has not finished.</summary>
    public bool IsLocked => WasLocked && Result is null;

    /// <summary>The result of the restore; null while it runs, or if there was none.</summary>
    public JobReport? Result { get; }

    /// <summary>
    /// The restore's Jobs. If both the "loader" and the "restore" Job exist, the loader comes first and decides the
    /// result.
    /// </summary>
    public IReadOnlyList<JobRun> Runs { get; }

    /// <summary>Ownerless restore Jobs from a restored namespace, which occupy the names of our Jobs.</summary>
    public IReadOnlyList<JobRun> Orphans { get; }

    public static RestoreState Of(ClusterView view) =>
        view.GetOrCompute(nameof(RestoreState), view => new RestoreState(view));

    JobReport? FindResult(ClusterView view)
    {
        var seen = view.Observation;
        if (Runs is [{ Report: { Reason: JobReport.Restored } report }, ..])
        {
            return report;
        }

        // "No backup found, start empty" counts only for the current generation, as the user may have corrected the
        // backup store since.
        if (Runs is [{ Report: { Reason: JobReport.StartedEmpty } empty } run, ..]
            && JobAnnotations.InputHash.Read(run.Job)?.Split(' ')[0] == $"{seen.Cluster.Metadata.Generation}")
        {
            return empty;
        }

        // A master is marked as restoring before it gets its first key, so without markers nothing is partly restored.
        var mayRun = Runs.Count > 0 || (seen.Jobs?.HasLivePod(seen.At) ?? view.Spec.RestoreFrom is not null);
        var mayBePartial = seen.RestoreMarkers is not [];
        if (mayBePartial || mayRun)
        {
            return null;
        }

        if (view.Masters.Any(master => master.Server.HoldsKeys))
        {
            return new JobReport("KeysFound", "the cluster has keys and no unfinished restore, so it is left as it is");
        }

        return view is { Spec.RestoreFrom: null, IsFormed: true }
            ? new JobReport("Cancelled", "spec.restoreFrom was removed before any key was written")
            : null;
    }
}
