namespace Slotwise.Reconcilers.Objects;

/// <summary>The paths and variables of a backup store in a pod. An exact restore has a second, undo store.</summary>
/// <param name="Prefix">The prefix of the environment variables that come from the store's Secret.</param>
public sealed record StoreMount(string Directory, string KeyFile, string RootsFile, string Prefix)
{
    public static StoreMount Primary { get; } =
        new(JobObjects.StoreDirectory, JobObjects.KeyFile, JobObjects.RootsFile, "");

    /// <summary>Returns the undo store's mount. A shared PVC is mounted once, or the pod may never start.</summary>
    public static StoreMount ForUndo(JobTask task) => new(
        task.InPlace?.UndoStore?.Volume?.ClaimName == task.Store.Volume?.ClaimName ? Primary.Directory : "/undo-store",
        "/etc/slotwise/undo-encryption/key",
        "/etc/slotwise/undo-roots/ca.crt",
        "UNDO_");

    /// <summary>
    /// Reads an environment variable for the store that gets the undo backup, taken before an exact restore. It falls
    /// back to the unprefixed variable, unless that holds credentials of the store being restored from.
    /// </summary>
    public static string? ReadForUndo(JobTask task, string variable, Func<string, string?> environment) =>
        environment(ForUndo(task).Prefix + variable)
        ?? (JobObjects.CredentialVariables(task.Store).Any(login => login.Name == variable)
            ? null
            : environment(variable));
}
