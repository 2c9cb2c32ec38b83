namespace Slotwise.Reconcilers.Steps;

/// <summary>Recognizes why the API server rejects a new Service: a full range, a quota or a policy.</summary>
static class ServiceRefusals
{
    /// <summary>
    /// Returns advice for a Service that was rejected by a quota, a policy or an exhausted IP or port range; null for
    /// other errors. The API server reports an exhausted range as an internal error.
    /// </summary>
    public static string? RemedyFor(KubernetesApiException e) =>
        e.Message.Contains("range is full", StringComparison.Ordinal)
            ? "delete Services that are not needed, or have the Kubernetes cluster's range widened"
        : e is { IsForbidden: true, IsNamespaceTerminating: false }
            ? "raise the namespace's quota, or allow it in the policy that refuses it"
        : null;
}
