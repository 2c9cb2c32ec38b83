using System.Globalization;

namespace Slotwise.Kubernetes.Client;

/// <summary>Paths and queries of the API, relative to the server's address.</summary>
static class RequestUri
{
    public static string Object<T>(string? ns, string name, string? subresource = null)
        where T : class, IKubernetesObject<T>
    {
        var kind = KubernetesKind.Of<T>();
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (kind.Namespaced)
        {
            ArgumentException.ThrowIfNullOrEmpty(ns);
        }

        return kind.Path(ns, name, subresource);
    }

    public static string List<T>(string? ns, ListOptions options)
        where T : class, IKubernetesObject<T> =>
        Build(
            KubernetesKind.Of<T>().Path(ns),
            ("labelSelector", options.LabelSelector),
            ("fieldSelector", options.FieldSelector),
            ("limit", options.Limit?.ToString(CultureInfo.InvariantCulture)),
            ("continue", options.Continue),
            ("resourceVersion", options.Continue is null ? options.ResourceVersion : null)); // The token has its own.

    public static string Watch<T>(string? ns, WatchOptions options)
        where T : class, IKubernetesObject<T> =>
        Build(
            KubernetesKind.Of<T>().Path(ns),
            ("watch", "1"),
            ("allowWatchBookmarks", "true"),
            ("resourceVersion", options.ResourceVersion),
            ("timeoutSeconds", Math.Max(1, (long)options.Timeout.TotalSeconds).ToString(CultureInfo.InvariantCulture)),
            ("labelSelector", options.LabelSelector),
            ("fieldSelector", options.FieldSelector));

    public static string Apply<T>(T obj, ApplyOptions options)
        where T : class, IKubernetesObject<T> =>
        Build(
            Object<T>(obj.Metadata.NamespaceProperty, obj.Metadata.Name ?? "", options.Subresource),
            ("fieldManager", options.FieldManager),
            ("force", options.Force ? "true" : "false"),
            ("dryRun", options.DryRun ? "All" : null));

    public static string Log(NamespacedName pod, string container, int lines, bool isPrevious) =>
        Build(
            Object<V1Pod>(pod.Namespace, pod.Name, "log"),
            ("container", container),
            ("tailLines", lines.ToString(CultureInfo.InvariantCulture)),
            ("previous", isPrevious ? "true" : null));

    public static string Log(NamespacedName pod, LogRequest request) =>
        Build(
            Object<V1Pod>(pod.Namespace, pod.Name, "log"),
            ("container", request.Container),
            ("timestamps", "true"),
            ("sinceTime", request.Since?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture)),
            ("previous", request.IsPrevious ? "true" : null),
            ("follow", request.Follows ? "true" : null));

    static string Build(string path, params IEnumerable<(string Name, string? Value)> parts)
    {
        var given = parts.Where(part => !string.IsNullOrEmpty(part.Value))
            .Select(part => $"{part.Name}={Uri.EscapeDataString(part.Value!)}");
        var query = string.Join('&', given);
        return query.Length == 0 ? path : $"{path}?{query}";
    }
}
