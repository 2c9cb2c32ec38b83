using Slotwise.Data.Stores;

namespace Slotwise.Tools.Backups;

/// <summary>Converts the store in a spec to the address that a pod uses.</summary>
static class JobStores
{
    public const string VersioningWarning =
        "the bucket keeps deleted files as versions, so only a lifecycle rule frees their space";

    public static StoreAddress AddressOf(BackupStore store, Func<string, string?> environment) =>
        AddressOf(store, StoreMount.Primary, environment);

    public static StoreAddress AddressOf(BackupStore store, StoreMount mount, Func<string, string?> environment) =>
        new($"{UrlOf(store) ?? mount.Directory}/{store.Prefix}")
        {
            IsPathStyle = store.S3?.PathStyle,
            ServerSideEncryption = store.S3?.ServerSideEncryption,
            KmsKeyId = store.S3?.KmsKeyId,
            Environment = name => Find(store, mount, name) ?? environment(name),
        };

    /// <summary>Returns the address of <see cref="JobTask.OwnStore"/> in the Job's pod; null if it has none.</summary>
    public static StoreAddress? OwnAddressOf(JobTask task) => task.OwnStore is not { } own ? null : AddressOf(
        own,
        StoreMount.ForOwnStore(task),
        name => StoreMount.ReadForOwnStore(task, name, Environment.GetEnvironmentVariable));

    /// <summary>Returns the store's location, for messages and to check whether two stores may share files.</summary>
    public static string PlaceOf(BackupStore store, string ns) =>
        Normalize($"{UrlOf(store) ?? $"PVC {ns}/{store.Volume?.ClaimName}"}/{store.Prefix}");

    /// <summary>
    /// Identifies the service that hosts a store, to distinguish same-named buckets or containers: its endpoint URL
    /// (for S3, equal to <see cref="IStore.Endpoint"/>), or the Secret key with Azure's connection string.
    /// </summary>
    public static string ServerOf(BackupStore store, string ns) => store.Azure?.CredentialsSecret is { } secret
        ? $"{ns}/{secret.Name}/{secret.ConnectionStringKey}"
        : ParseUrl(store.S3?.Endpoint ?? store.Azure?.Endpoint)?.AbsoluteUri ?? "";

    public static string Normalize(string place) => string.Join(
        "://",
        place.Split("://", 2).Select(part => string.Join('/', part.Split('/', StringSplitOptions.RemoveEmptyEntries))));

    static string? UrlOf(BackupStore store) => store.S3 is { } s3 ? $"s3://{s3.Bucket}"
        : store.Azure is { } azure ? $"azure://{azure.Container}"
        : null;

    static string? Find(BackupStore store, StoreMount mount, string variable) => variable switch
    {
        "AWS_ENDPOINT_URL_S3" => store.S3?.Endpoint,

        // MinIO and Ceph serve STS on their S3 endpoint. Amazon S3 does not.
        "AWS_ENDPOINT_URL" when !IsOfAmazon(store.S3?.Endpoint) => store.S3?.Endpoint,
        "AWS_REGION" => store.S3?.Region,
        "AWS_CA_BUNDLE" when store.S3?.CaSecret is not null => mount.RootsFile,
        "AZURE_STORAGE_SERVICE_ENDPOINT" => store.Azure?.Endpoint,
        _ => null,
    };

    static Uri? ParseUrl(string? text) => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null;

    /// <summary>Whether the endpoint is Amazon S3. A load balancer or VM under amazonaws.com may run MinIO.</summary>
    static bool IsOfAmazon(string? endpoint) =>
        ParseUrl(endpoint)?.Host.Split('.') is ([.., "amazonaws", "com"] or [.., "amazonaws", "com", "cn"]) and var host
        && host.Any(label => label.StartsWith("s3", StringComparison.Ordinal))
        && !host.Contains("elb");
}
