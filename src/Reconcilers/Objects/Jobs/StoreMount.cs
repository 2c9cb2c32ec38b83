namespace Slotwise.Reconcilers.Objects;

/// <summary>The paths and variables of a backup store in a pod. A restore may have a second store.</summary>
/// <param name="Prefix">The prefix of the environment variables that come from the store's Secret.</param>
public sealed record StoreMount(string Directory, string KeyFile, string RootsFile, string Prefix)
{
    public static StoreMount Primary { get; } =
        new(JobObjects.StoreDirectory, JobObjects.KeyFile, JobObjects.RootsFile, "");

    /// <summary>Returns the second store's mount. A shared PVC is mounted once, or the pod may never start.</summary>
    public static StoreMount ForOwnStore(JobTask task) => new(
        task.OwnStore?.Volume?.ClaimName == task.Store.Volume?.ClaimName ? Primary.Directory : "/undo-store",
        "/etc/slotwise/undo-encryption/key",
        "/etc/slotwise/undo-roots/ca.crt",
        "UNDO_");

    /// <summary>
    /// Reads an environment variable for <see cref="JobTask.OwnStore"/>. It falls back to the unprefixed variable,
    /// unless that holds credentials of the store being restored from.
    /// </summary>
    public static string? ReadForOwnStore(JobTask task, string variable, Func<string, string?> environment) =>
        environment(ForOwnStore(task).Prefix + variable)
        ?? (JobObjects.CredentialVariables(task.Store).Any(login => login.Name == variable)
            ? null
            : environment(variable));
}
