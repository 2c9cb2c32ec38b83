using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Configuration;

public sealed record KubernetesConfiguration
{
    /// <summary>Such as <c>https://10.0.0.1:6443</c>; may have a path.</summary>
    public required Uri Server { get; init; }

    /// <summary>The namespace that commands mean when they name none.</summary>
    public string Namespace { get; init; } = "default";

    /// <summary>For messages: a file and its context, or the pod's service account.</summary>
    public string Source { get; init; } = "";

    /// <summary>This is a pod of the cluster, under its service account.</summary>
    public bool IsInCluster { get; init; }

    /// <summary>The only authorities trusted for the server's certificate; null: those of the system.</summary>
    public X509Certificate2Collection? CertificateAuthorities { get; init; }

    public bool SkipTlsVerify { get; init; }

    /// <summary>The name in the server's certificate; null: the host of <see cref="Server"/>.</summary>
    public string? TlsServerName { get; init; }

    /// <summary>Null: the server is reached directly.</summary>
    public IWebProxy? Proxy { get; init; }

    public required ICredentialSource Credentials { get; init; }

    /// <summary>The <c>Impersonate-*</c> headers that every request carries.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> ImpersonationHeaders { get; init; } = [];

    /// <summary>
    /// Takes the first that is there, as kubectl does: the file given, the files of <c>KUBECONFIG</c>, the pod's
    /// service account, <c>~/.kube/config</c>. Without a context, the file's current one counts.
    /// </summary>
    public static KubernetesConfiguration Load(string? kubeconfigPath, string? context, TimeProvider time) =>
        Load(kubeconfigPath, context, ConfigurationPlaces.OfThisProcess(time));

    internal static KubernetesConfiguration Load(string? kubeconfigPath, string? context, ConfigurationPlaces places)
    {
        if (kubeconfigPath is not null)
        {
            return Kubeconfig.Read([kubeconfigPath], mustExist: true).Resolve(context, places);
        }

        if (places.Variable("KUBECONFIG") is { Length: > 0 } list)
        {
            return Kubeconfig.Read(list.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries), mustExist: false).Resolve(context, places);
        }

        if (context is null && InCluster.TryRead(places, out var inCluster))
        {
            return inCluster;
        }

        var file = Path.Combine(places.HomeDirectory, ".kube", "config");
        return File.Exists(file)
            ? Kubeconfig.Read([file], mustExist: true).Resolve(context, places)
            : throw new KubernetesConfigurationException(
                $"no Kubernetes cluster is configured: there is no {file}; give --kubeconfig FILE or set KUBECONFIG")
            {
                IsAbsent = true,
            };
    }
}

/// <summary>The message is one line: the file, the field, its value and the remedy; never a secret.</summary>
public sealed class KubernetesConfigurationException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Whether nothing is configured, as opposed to something wrong.</summary>
    public bool IsAbsent { get; init; }
}
