using Slotwise.Data;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.LeaderElection;

namespace Slotwise.Tools.CommandLine;

/// <summary>Turns exceptions into the one-line error messages that the CLI prints.</summary>
static class ErrorText
{
    public const string NotInstalled =
        "RedisCluster is not known to the API server: apply config/crd first (kubectl apply -f config/crd)";

    /// <summary>Returns a one-line message, or null for an exception that indicates a bug.</summary>
    public static string? TryDescribe(Exception error) => error switch
    {
        UserErrorException or KubernetesConfigurationException or KubernetesUnreachableException or LeadershipLostException => OneLine(error.Message),
        TransferException => OneLine(error.Message),
        KubernetesApiException { IsUnauthorized: true } =>
            $"the API server does not accept the credentials of the kubeconfig; are they expired? It says: {OneLine(error.Message)}",
        KubernetesApiException { IsForbidden: true } => $"the API server does not allow it: {OneLine(error.Message)}",
        KubernetesApiException api => $"the API server refused ({(int)api.Code}): {OneLine(api.Message)}",
        _ => null,
    };

    /// <summary>Whether the API server does not know the kind at all, as opposed to having no object of that name.</summary>
    public static bool IsKindUnknown(KubernetesApiException error) => error.IsNotFound && string.IsNullOrEmpty(error.Status.Details?.Name);

    /// <summary>Converts a 404 for a RedisCluster to a user error.</summary>
    public static UserErrorException NoCluster(NamespacedName name, KubernetesApiException error) => new(
        IsKindUnknown(error)
            ? NotInstalled
            : $"there is no RedisCluster {name.Name} in namespace {name.Namespace} (kubectl get rediscluster.redis.slotwise.dev --all-namespaces lists all)",
        error);

    static string OneLine(string text) => text.ReplaceLineEndings(" ").Trim();
}
