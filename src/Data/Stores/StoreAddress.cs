namespace Slotwise.Data.Stores;

/// <summary>The location of a store. Its credentials come from the usual environment variables.</summary>
/// <param name="Location">A directory, <c>s3://BUCKET/PREFIX</c> or <c>azure://CONTAINER/PREFIX</c>.</param>
public sealed record StoreAddress(string Location)
{
    /// <summary>Whether S3 uses path-style addressing. The default is true with a custom endpoint.</summary>
    public bool? IsPathStyle { get; init; }

    /// <summary>An AWS profile. Unlike AWS_PROFILE, it takes precedence over keys in the environment.</summary>
    public string? Profile { get; init; }

    /// <summary>How S3 encrypts new files. The default is aws:kms if there is a key, or else the bucket's.</summary>
    public string? ServerSideEncryption { get; init; }

    public string? KmsKeyId { get; init; }

    public Func<string, string?> Environment { get; init; } = System.Environment.GetEnvironmentVariable;

    public IStore Open() => OpenForRanges();

    internal IRangeStore OpenForRanges()
    {
        if (Location.Split("://", 2) is not [var scheme, var rest])
        {
            return Location.Length > 0 ? new DirectoryStore(Location) : throw Refuse("the location is empty");
        }

        var parts = rest.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0 || parts.Any(part => part is "." or ".."))
        {
            throw Refuse($"{Location} lacks a bucket, or has . or .. in its prefix");
        }

        var prefix = string.Concat(parts.Skip(1).Select(part => $"{part}/"));
        return scheme switch
        {
            "s3" => new S3Store(this, parts[0], prefix),
            "azure" => new AzureStore(this, parts[0], prefix),
            _ => throw Refuse($"{scheme}:// is no store"),
        };
    }

    /// <summary>Reads an environment variable without the newline that editors add; null if it is empty.</summary>
    internal string? GetVariable(string variable) =>
        Environment(variable)?.Trim() is { Length: > 0 } value ? value : null;

    static TransferException Refuse(string cause) =>
        new(Failure.StoreRefused, $"{cause}: name a directory, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX");
}
