namespace Slotwise.Entities;

/// <summary>Where backups are stored. Set one of volume, s3 and azure.</summary>
public sealed record BackupStore
{
    /// <summary>A PVC. Deleting its namespace deletes the PVC, and may delete the backups.</summary>
    public BackupVolume? Volume { get; init; }

    /// <summary>A bucket in S3 or an S3-compatible store.</summary>
    public BackupBucket? S3 { get; init; }

    /// <summary>A container of Azure Blob Storage.</summary>
    public BackupContainer? Azure { get; init; }

    /// <summary>The folder in the volume, bucket or container. Clusters may share one.</summary>
    [StringLength(200)]
    public string? Prefix { get; init; }

    /// <summary>
    /// The Secret with the encryption key. Keep a copy elsewhere: no backup can be read without its key.
    /// </summary>
    public SecretKeyReference? EncryptionSecret { get; init; }
}

/// <summary>A volume for backups.</summary>
public sealed record BackupVolume
{
    /// <summary>A PVC in the cluster's namespace.</summary>
    [StringLength(253, MinimumLength = 1)]
    public required string ClaimName { get; init; }
}

/// <summary>A bucket for backups.</summary>
public sealed record BackupBucket
{
    /// <summary>The name of an existing bucket.</summary>
    [StringLength(63, MinimumLength = 1)]
    public required string Bucket { get; init; }

    /// <summary>The URL of a store other than Amazon's, such as https://minio.example.com:9000.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? Endpoint { get; init; }

    /// <summary>The bucket's region. Defaults to that of the pod's identity, or else us-east-1.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? Region { get; init; }

    /// <summary>
    /// Whether to use path-style URLs, not the bucket's hostname. Defaults to true if endpoint is set.
    /// </summary>
    public bool? PathStyle { get; init; }

    /// <summary>
    /// A Secret with an access key. Without it, the Job uses the identity of job.serviceAccountName.
    /// </summary>
    public BucketCredentials? CredentialsSecret { get; init; }

    /// <summary>A Secret with the key ca.crt: the CA certificates to trust instead of the public ones.</summary>
    public SecretReference? CaSecret { get; init; }

    /// <summary>
    /// The server-side encryption of new files: AES256, aws:kms or aws:kms:dsse. Defaults to aws:kms if kmsKeyId is
    /// set, or else to the bucket's default.
    /// </summary>
    [StringLength(63, MinimumLength = 1)]
    public string? ServerSideEncryption { get; init; }

    /// <summary>The id, ARN or alias of the KMS key with which the bucket encrypts new files.</summary>
    [StringLength(300, MinimumLength = 1)]
    public string? KmsKeyId { get; init; }
}

/// <summary>An access key in a Secret of the same namespace.</summary>
public sealed record BucketCredentials
{
    /// <summary>The Secret's name.</summary>
    [StringLength(253, MinimumLength = 1)]
    public required string Name { get; init; }

    /// <summary>The Secret key for the access key ID. Defaults to AWS_ACCESS_KEY_ID.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? AccessKeyIdKey { get; init; }

    /// <summary>The Secret key for the secret access key. Defaults to AWS_SECRET_ACCESS_KEY.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? SecretAccessKeyKey { get; init; }

    /// <summary>The Secret key for a session token. Defaults to AWS_SESSION_TOKEN, if present.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? SessionTokenKey { get; init; }
}

/// <summary>A container for backups.</summary>
public sealed record BackupContainer
{
    /// <summary>The name of an existing container.</summary>
    [StringLength(63, MinimumLength = 1)]
    public required string Container { get; init; }

    /// <summary>A Secret with a connection string, which has an account key or a SAS. Set this or endpoint.</summary>
    public ContainerCredentials? CredentialsSecret { get; init; }

    /// <summary>
    /// The account's URL, such as https://ACCOUNT.blob.core.windows.net. The Job then uses the workload identity of
    /// job.serviceAccountName.
    /// </summary>
    [StringLength(253, MinimumLength = 1)]
    public string? Endpoint { get; init; }
}

/// <summary>A connection string in a Secret of the same namespace.</summary>
public sealed record ContainerCredentials
{
    /// <summary>The Secret's name.</summary>
    [StringLength(253, MinimumLength = 1)]
    public required string Name { get; init; }

    /// <summary>The Secret key for the connection string. Defaults to AZURE_STORAGE_CONNECTION_STRING.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string? ConnectionStringKey { get; init; }
}
