using System.Net;

namespace Slotwise.Kubernetes.Api;

/// <summary>No answer came from the API server: whether the request took effect is unknown.</summary>
public sealed class KubernetesUnreachableException(string message, Exception? innerException = null)
    : Exception(message, innerException);

/// <summary>The API server refused a request and said why.</summary>
public sealed class KubernetesApiException(HttpStatusCode code, V1Status status, TimeSpan? retryAfter = null)
    : Exception(status?.Message ?? $"the API server answered {(int)code}")
{
    public HttpStatusCode Code => code;

    public V1Status Status { get; } = status ?? new V1Status();

    /// <summary>How long the server asks to be left alone.</summary>
    public TimeSpan? RetryAfter => retryAfter;

    public string Reason => Status.Reason ?? "";

    public bool IsNotFound => Code == HttpStatusCode.NotFound;

    /// <summary>Another client changed the object first, owns a field of it, or replaced it.</summary>
    public bool IsConflict => (Code == HttpStatusCode.Conflict && Reason != "AlreadyExists") || IsOfAnother;

    public bool IsAlreadyExists => Code == HttpStatusCode.Conflict && Reason == "AlreadyExists";

    /// <summary>
    /// The server does not have the state that a resource version or continue token names: list again, without it. It
    /// is too old, or newer than all that the server has, as after a restore of etcd (504).
    /// </summary>
    public bool IsExpired =>
        Code == HttpStatusCode.Gone || Reason is "Expired" or "Gone" || HasCause(V1StatusCause.ResourceVersionTooLarge);

    public bool IsForbidden => Code == HttpStatusCode.Forbidden;

    /// <summary>The namespace is being deleted, with all that is in it; nothing can be created there.</summary>
    public bool IsNamespaceTerminating => IsForbidden && HasCause(V1StatusCause.NamespaceTerminating);

    public bool IsUnauthorized => Code == HttpStatusCode.Unauthorized;

    /// <summary>The object itself is at fault; the same request will be refused again.</summary>
    public bool IsInvalid =>
        ((Code is HttpStatusCode.UnprocessableEntity or HttpStatusCode.BadRequest) && !IsOfAnother) || IsUndeclared;

    // An apply of a field that its schema does not have is answered 500, as if something were wrong with the server.
    public bool IsUndeclared => Code == HttpStatusCode.InternalServerError
        && Message.Contains("field not declared in schema", StringComparison.Ordinal);

    // A patch that names another uid is refused with 422, where a PUT or a DELETE is answered 409 (seen on 1.36).
    bool IsOfAnother =>
        Code == HttpStatusCode.UnprocessableEntity && Status.Details?.Causes is [{ Field: "metadata.uid" }];

    bool HasCause(string reason) => Status.Details?.Causes?.Any(cause => cause.Reason == reason) == true;
}
