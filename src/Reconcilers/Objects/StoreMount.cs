namespace Slotwise.Reconcilers.Objects;

/// <summary>Where a pod finds the files and the variables of a store. An exact restore has a second store.</summary>
/// <param name="Prefix">Begins the names of the variables that come from the store's Secret.</param>
public sealed record StoreMount(string Directory, string KeyFile, string RootsFile, string Prefix)
{
    public static StoreMount First { get; } =
        new(JobObjects.StoreDirectory, JobObjects.KeyFile, JobObjects.RootsFile, "");

    /// <summary>A pod that has one claim in two volumes may never start.</summary>
    public static StoreMount ForUndo(JobTask task) => new(
        task.InPlace?.UndoStore?.Volume?.ClaimName == task.Store.Volume?.ClaimName ? First.Directory : "/undo-store",
        "/etc/slotwise/undo-encryption/key",
        "/etc/slotwise/undo-roots/ca.crt",
        "UNDO_");

    /// <summary>One store must not log in with the Secret of the other.</summary>
    public static string? ReadForUndo(JobTask task, string variable, Func<string, string?> environment) =>
        environment(ForUndo(task).Prefix + variable)
        ?? (JobObjects.Logins(task.Store).Any(login => login.Name == variable) ? null : environment(variable));
}
