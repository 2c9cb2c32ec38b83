using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Configuration;

public sealed record KubernetesConfiguration
{
    /// <summary>Such as <c>https://10.0.0.1:6443</c>; may have a path.</summary>
    public required Uri Server { get; init; }

    /// <summary>The default namespace for commands.</summary>
    public string Namespace { get; init; } = "default";

    /// <summary>Where the API credentials came from, for messages: a kubeconfig context or a service account.</summary>
    public string Source { get; init; } = "";

    /// <summary>Whether this process runs in a pod and uses its service account.</summary>
    public bool IsInCluster { get; init; }

    /// <summary>The only authorities trusted for the server's certificate; null: those of the system.</summary>
    public X509Certificate2Collection? CertificateAuthorities { get; init; }

    public bool SkipTlsVerify { get; init; }

    /// <summary>The name in the server's certificate; null: the host of <see cref="Server"/>.</summary>
    public string? TlsServerName { get; init; }

    /// <summary>Null: the server is reached directly.</summary>
    public IWebProxy? Proxy { get; init; }

    public required ICredentialSource Credentials { get; init; }

    /// <summary>
    /// The <c>Impersonate-*</c> headers that every request carries. Each name occurs once, and
    /// <see cref="HeaderLinesEncoding.Separator"/> joins its values.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> ImpersonationHeaders { get; init; } = [];

    /// <summary>
    /// Finds the cluster as kubectl does. It reads the given file, or else the files of <c>KUBECONFIG</c>, or else
    /// <c>~/.kube/config</c>. A pod's service account applies only if that kubeconfig selects no server.
    /// </summary>
    public static KubernetesConfiguration Load(string? kubeconfigPath, string? context, TimeProvider time) =>
        Load(kubeconfigPath, context, ConfigurationSources.OfThisProcess(time));

    internal static KubernetesConfiguration Load(string? kubeconfigPath, string? context, ConfigurationSources sources)
    {
        var kubeconfig = Kubeconfig.Find(kubeconfigPath, sources);
        var selected = kubeconfig.SelectContext(context);
        var configuration = kubeconfig.AllowsServiceAccount(selected) && InCluster.TryRead(sources, out var inCluster)
            ? inCluster
            : kubeconfig.Resolve(selected, sources);
        return configuration with { Namespace = selected?.Text("namespace") ?? PodNamespace(sources) ?? "default" };
    }

    /// <summary>Returns null outside a pod. kubectl uses this namespace even for the server of a kubeconfig.</summary>
    static string? PodNamespace(ConfigurationSources sources)
    {
        var isPod = !string.IsNullOrEmpty(sources.Variable("KUBERNETES_SERVICE_HOST"))
            && !string.IsNullOrEmpty(sources.Variable("KUBERNETES_SERVICE_PORT"))
            && File.Exists(Path.Combine(sources.ServiceAccountDirectory, "token"));
        if (!isPod)
        {
            return null;
        }

        if (sources.Variable("POD_NAMESPACE") is { Length: > 0 } variable)
        {
            return variable;
        }

        try
        {
            var text = File.ReadAllText(Path.Combine(sources.ServiceAccountDirectory, "namespace")).Trim();
            return text.Length > 0 ? text : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

/// <summary>A configuration error. Its one-line message has the file, field, value and fix, but no secret.</summary>
public sealed class KubernetesConfigurationException(string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    /// <summary>Whether no kubeconfig was named and ~/.kube/config is missing, as opposed to an invalid one.</summary>
    public bool IsAbsent { get; init; }
}
