namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Describes a backup store as text, whose hash identifies the store in Jobs' reports. RedisBackups keep that hash, so
/// the text must never change.
/// </summary>
static class StoreFingerprint
{
    /// <summary>
    /// Returns a store's bucket and prefix. Different endpoints, credentials and namespaces may reach the same files.
    /// </summary>
    public static string FolderOf(BackupStore store) =>
        $"{store.S3?.Bucket ?? store.Azure?.Container ?? store.Volume?.ClaimName}/{store.Prefix?.Trim('/')}";

    public static string TextOf(BackupStore store)
    {
        var volume = store.Volume is { } claim ? $"BackupVolume {{ ClaimName = {claim.ClaimName} }}" : "";
        var bucket = store.S3 is { } s3
            ? $"BackupBucket {{ Bucket = {s3.Bucket}, Endpoint = {s3.Endpoint}, Region = {s3.Region}, "
                + $"PathStyle = {s3.PathStyle}, CredentialsSecret = {Secret(s3.CredentialsSecret?.Name)}, "
                + $"CaSecret = {Secret(s3.CaSecret?.Name)} }}"
            : "";

        // The endpoint and the key within the Secret are included, as either may select another Azure account.
        var container = store.Azure is { } azure
            ? $"BackupContainer {{ Container = {azure.Container}, "
                + $"CredentialsSecret = {Secret(azure.CredentialsSecret?.Name)} }}"
                + $"{azure.Endpoint}{azure.CredentialsSecret?.ConnectionStringKey}"
            : "";
        return $"BackupStore {{ Volume = {volume}, S3 = {bucket}, Azure = {container}, Prefix = {store.Prefix}, "
            + "EncryptionSecret =  }";
    }

    static string Secret(string? name) => name is null ? "" : $"SecretReference {{ Name = {name} }}";
}
