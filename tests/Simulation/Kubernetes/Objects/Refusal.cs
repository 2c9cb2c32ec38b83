using System.Net;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <summary>The refusals of an API server.</summary>
static class Refusal
{
    public static KubernetesApiException NotFound(ObjectKind kind, string name) => Of(HttpStatusCode.NotFound, "NotFound", $"{kind.Names.Plural} \"{name}\" not found");

    public static KubernetesApiException AlreadyExists(ObjectKind kind, string name) => Of(HttpStatusCode.Conflict, "AlreadyExists", $"{kind.Names.Plural} \"{name}\" already exists");

    public static KubernetesApiException Conflict(string why) => Of(HttpStatusCode.Conflict, "Conflict", why);

    public static KubernetesApiException Forbidden(string why) => Of(HttpStatusCode.Forbidden, "Forbidden", why);

    public static KubernetesApiException NamespaceTerminating(string ns) => Of(
        HttpStatusCode.Forbidden,
        "Forbidden",
        $"unable to create new content in namespace {ns} because it is being terminated",
        new V1StatusDetails { Causes = [new V1StatusCause { Reason = V1StatusCause.NamespaceTerminating }] });

    /// <param name="field">The field at fault.</param>
    public static KubernetesApiException Invalid(ObjectKind kind, string? name, string field, string why) => Of(
        HttpStatusCode.UnprocessableEntity, "Invalid", $"{kind.Names.Kind} \"{name}\" is invalid: {field}: {why}", new V1StatusDetails { Causes = [new V1StatusCause { Field = field, Message = why }] });

    public static KubernetesApiException TooOld(long version) => Of(HttpStatusCode.Gone, "Expired", $"too old resource version: {version}");

    public static KubernetesApiException TooManyRequests(string why) => Of(HttpStatusCode.TooManyRequests, "TooManyRequests", why);

    public static KubernetesApiException Of(HttpStatusCode code, string reason, string message, V1StatusDetails? details = null) =>
        new(code, new V1Status { Status = "Failure", Code = (int)code, Reason = reason, Message = message, Details = details });
}
