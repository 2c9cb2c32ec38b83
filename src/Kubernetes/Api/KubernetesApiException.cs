using System.Net;

namespace Slotwise.Kubernetes.Api;

/// <summary>The API server did not respond, so it is unknown whether the request took effect.</summary>
public sealed class KubernetesUnreachableException(string message, Exception? innerException = null)
    : Exception(message, innerException);

/// <summary>The API server returned an error status.</summary>
public sealed class KubernetesApiException(HttpStatusCode code, V1Status status, TimeSpan? retryAfter = null)
    : Exception(status?.Message ?? $"the API server answered {(int)code}")
{
    public HttpStatusCode Code => code;

    public V1Status Status { get; } = status ?? new V1Status();

    /// <summary>How long the server asks the client to wait before a retry.</summary>
    public TimeSpan? RetryAfter => retryAfter;

    public string Reason => Status.Reason ?? "";

    public bool IsNotFound => Code == HttpStatusCode.NotFound;

    /// <summary>Another client changed the object first, owns a field of it, or replaced it.</summary>
    public bool IsConflict => (Code == HttpStatusCode.Conflict && Reason != "AlreadyExists") || IsUidMismatch;

    public bool IsAlreadyExists => Code == HttpStatusCode.Conflict && Reason == "AlreadyExists";

    /// <summary>
    /// Whether the resource version or continue token is unavailable, so the caller must list again without it. It is
    /// too old, or newer than the server's state, as after a restore of etcd (504).
    /// </summary>
    public bool IsExpired =>
        Code == HttpStatusCode.Gone || Reason is "Expired" or "Gone" || HasCause(V1StatusCause.ResourceVersionTooLarge);

    public bool IsForbidden => Code == HttpStatusCode.Forbidden;

    /// <summary>Whether the namespace is being deleted, so nothing can be created in it.</summary>
    public bool IsNamespaceTerminating => IsForbidden && HasCause(V1StatusCause.NamespaceTerminating);

    public bool IsUnauthorized => Code == HttpStatusCode.Unauthorized;

    /// <summary>Whether the object itself is invalid, so a retry would fail again.</summary>
    public bool IsInvalid =>
        ((Code is HttpStatusCode.UnprocessableEntity or HttpStatusCode.BadRequest) && !IsUidMismatch)
        || IsUndeclaredField;

    // Applying a field that is not in the schema returns 500, although the request is at fault.
    bool IsUndeclaredField => Code == HttpStatusCode.InternalServerError
        && Message.Contains("field not declared in schema", StringComparison.Ordinal);

    // A patch with a mismatched UID returns 422, whereas a PUT or DELETE returns 409 (seen on 1.36).
    bool IsUidMismatch =>
        Code == HttpStatusCode.UnprocessableEntity && Status.Details?.Causes is [{ Field: "metadata.uid" }];

    bool HasCause(string reason) => Status.Details?.Causes?.Any(cause => cause.Reason == reason) == true;
}
