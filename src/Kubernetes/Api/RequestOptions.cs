namespace Slotwise.Kubernetes.Api;

public sealed record ListOptions
{
    public string? LabelSelector { get; init; }

    public string? FieldSelector { get; init; }

    /// <summary>The page size. The server ignores it when it answers from its cache, as for version 0.</summary>
    public int? Limit { get; init; } = 500;

    public string? Continue { get; init; }

    /// <summary>Null for the latest state; <c>0</c> for any state that the server has cached.</summary>
    public string? ResourceVersion { get; init; }
}

public sealed record WatchOptions
{
    public string? LabelSelector { get; init; }

    public string? FieldSelector { get; init; }

    public required string ResourceVersion { get; init; }

    /// <summary>How long the server keeps the watch open.</summary>
    public required TimeSpan Timeout { get; init; }
}

public sealed record ApplyOptions
{
    /// <summary>The name under which the server records which fields are ours.</summary>
    public required string FieldManager { get; init; }

    /// <summary>Takes over fields that another manager owns; without it they are a conflict (409).</summary>
    public bool Force { get; init; } = true;

    /// <summary>Such as <c>status</c>; null for the object itself.</summary>
    public string? Subresource { get; init; }

    /// <summary>Validates the request fully, but persists nothing.</summary>
    public bool DryRun { get; init; }
}

public sealed record DeleteOptions
{
    /// <summary>Makes the deletion fail with 409 if the object has another UID.</summary>
    public string? PreconditionUid { get; init; }

    public string? PreconditionResourceVersion { get; init; }

    public long? GracePeriodSeconds { get; init; }

    /// <summary><c>Background</c>, <c>Foreground</c> or <c>Orphan</c>; null for the kind's default.</summary>
    public string? PropagationPolicy { get; init; }
}
