namespace Slotwise.Kubernetes.Models;

/// <summary>The response to a failed request, and to some successful ones.</summary>
public sealed record V1Status
{
    public string ApiVersion { get; init => field = value ?? "v1"; } = "v1";

    public string Kind { get; init => field = value ?? "Status"; } = "Status";

    public V1ListMeta Metadata { get; init => field = value ?? new(); } = new();

    /// <summary><c>Success</c> or <c>Failure</c>.</summary>
    public string? Status { get; init; }

    public string? Message { get; init; }

    /// <summary>In one CamelCase word, such as <c>NotFound</c>, <c>Conflict</c>, <c>Invalid</c>.</summary>
    public string? Reason { get; init; }

    public V1StatusDetails? Details { get; init; }

    public int? Code { get; init; }
}

public sealed record V1StatusDetails(
    string? Name = null,
    IReadOnlyList<V1StatusCause>? Causes = null,
    int? RetryAfterSeconds = null);

public sealed record V1StatusCause
{
    /// <summary>Nothing can be created in a namespace that is being deleted.</summary>
    public const string NamespaceTerminating = "NamespaceTerminating";

    /// <summary>The requested resource version is newer than the server's own state.</summary>
    public const string ResourceVersionTooLarge = "ResourceVersionTooLarge";

    public string? Reason { get; init; }

    public string? Message { get; init; }

    /// <summary>The field at fault, such as <c>spec.shards</c>.</summary>
    public string? Field { get; init; }
}

public sealed record V1ListMeta(string? ResourceVersion = null, string? Continue = null);
