namespace Slotwise.Reconcilers.Steps;

/// <summary>The reasons for which an API server has no room for one more Service.</summary>
static class ServiceRefusals
{
    /// <summary>Null for any other error. The API server reports a full range as an error of its own.</summary>
    public static string? RemedyFor(KubernetesApiException e) =>
        e.Message.Contains("range is full", StringComparison.Ordinal)
            ? "delete Services that are not needed, or have the Kubernetes cluster's range widened"
        : e is { IsForbidden: true, IsNamespaceTerminating: false }
            ? "raise the namespace's quota, or allow it in the policy that refuses it"
        : null;
}
