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

    /// <summary>Reads a variable for the undo store, never falling back to the first store's credentials.</summary>
    public static string? ReadForUndo(JobTask task, string variable, Func<string, string?> environment) =>
        environment(ForUndo(task).Prefix + variable)
        ?? (JobObjects.CredentialVariables(task.Store).Any(login => login.Name == variable)
            ? null
            : environment(variable));
}
