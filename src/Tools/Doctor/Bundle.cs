using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.WriteAccess;
using Slotwise.Tools.Doctor.Diagnosis;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Doctor;

/// <summary>
/// Collects the files for a bug report. Everything goes through <see cref="Redaction"/>, and whatever cannot be read is
/// listed in missing.txt.
/// </summary>
sealed class Bundle(LiveApi api, DoctorReadings readings)
{
    const int ServerLogLines = 2000;
    const int OperatorLogLines = 10000;

    readonly ClusterObservation _observed = readings.Examination.View.Observation;
    readonly Redaction _redaction = new(readings.Examination.View.Observation);
    readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);
    readonly SortedSet<string> _missing = new(StringComparer.Ordinal);

    /// <returns>The text of each file, by its path.</returns>
    public async Task<IReadOnlyDictionary<string, string>> CollectAsync(string findings, CancellationToken cancellationToken)
    {
        Add("findings.txt", readings.WhyIncomplete is null ? findings : $"{findings}\n{readings.WhyIncomplete}\n");
        AddObjects();
        AddServers();
        var operators = FindOperatorsAsync(cancellationToken);
        await Task.WhenAll(operators, AddEventsAsync(cancellationToken), AddServerLogsAsync(cancellationToken));
        await AddRestoresAsync(cancellationToken);
        await Task.WhenAll([AddVersionsAsync(await operators, cancellationToken), .. (await operators).Select(pod => AddOperatorAsync(pod, cancellationToken))]);
        if (_missing.Count > 0)
        {
            Add("missing.txt", Lines(_missing));
        }

        return _files;
    }

    static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => $"{line}\n"));

    void AddObjects()
    {
        // Show spec.paused as the user set it. The doctor had cleared it, to examine the cluster as if it were active.
        AddYaml(
            "rediscluster.yaml",
            [_observed.Cluster with { Spec = _observed.Cluster.Spec with { Paused = readings.Examination.IsPaused } }]);
        AddYaml("objects/pods.yaml", _observed.Pods.Select(pod => pod.Pod));
        AddYaml("objects/statefulsets.yaml", _observed.Objects.StatefulSets);
        AddYaml("objects/services.yaml", _observed.Objects.Services);
        AddYaml("objects/configmaps.yaml", _observed.Objects.ConfigMaps);
        AddYaml("objects/claims.yaml", _observed.Objects.Claims);
        AddYaml("objects/networkpolicies.yaml", _observed.Objects.NetworkPolicies);
        AddYaml("objects/budgets.yaml", readings.Examination.Budgets);
        AddYaml(
            "objects/gateway-deployment.yaml",
            _observed.Gateway.Deployment is { } deployment ? [deployment] : Array.Empty<V1Deployment>());
        AddYaml("objects/gateway-pods.yaml", _observed.Gateway.Pods);
        AddYaml("objects/certificates.yaml", _observed.Certificates.Values.OfType<V1Certificate>());
        Add("objects/hosts.txt", Lines(_observed.Nodes.Select(node =>
            $"{node.Name}: {(node.IsReady ? "ready" : "not ready")}, zone {node.Zone ?? "unknown"}")));
        Add(
            "objects/secrets.txt",
            Lines(Redaction.SecretsOf(_observed)
                .Select(secret => $"{secret.Metadata.Name} has the keys {string.Join(", ", secret.Data?.Keys ?? [])}")
                .Distinct()));
    }

    void AddServers()
    {
        foreach (var pod in _observed.Pods)
        {
            if (!readings.Answers.TryGetValue(pod.Name, out var answers))
            {
                _missing.Add($"the answers of {pod.Name}: {pod.WhyNoAnswer ?? "it stopped answering"}");
                continue;
            }

            Add($"servers/{pod.Name}/info.txt", answers.Info);
            Add($"servers/{pod.Name}/cluster-info.txt", answers.ClusterInfo);
            Add($"servers/{pod.Name}/cluster-nodes.txt", answers.ClusterNodes);
            var directives = answers.Facts.Config.OrderBy(directive => directive.Key, StringComparer.Ordinal);
            Add($"servers/{pod.Name}/config.txt", Lines(directives.Select(directive => $"{directive.Key} {DirectiveSecrets.Show(directive.Key, directive.Value)}")));
        }
    }

    async Task AddRestoresAsync(CancellationToken cancellationToken)
    {
        if (WriteState.Of(readings.Examination.View).Current is { Restore: null, PartialRestore: null })
        {
            return;
        }

        var all = await TryAsync(
            "redisrestores",
            (client, token) => client.ListAsync<RedisRestore>(_observed.Key.Namespace, new() { Limit = null }, token),
            cancellationToken);
        AddYaml("objects/redisrestores.yaml", (all?.Items ?? []).Where(one => one.Spec.Cluster == _observed.Key.Name));
    }

    async Task AddEventsAsync(CancellationToken cancellationToken)
    {
        var events = await TryAsync(
            "events",
            (client, token) =>
                client.ListAsync<EventsV1Event>(_observed.Key.Namespace, new ListOptions { Limit = null }, token),
            cancellationToken);
        var lines =
            from one in events?.Items ?? []
            where IsOfCluster(one.Regarding?.Name ?? "")
            let time = one.Series?.LastObservedTime ?? one.EventTime ?? one.Metadata.CreationTimestamp
            orderby time
            select $"{time?.UtcDateTime:yyyy-MM-ddTHH:mm:ssZ} {one.Type} {one.Reason} {one.Regarding!.Kind}/{one.Regarding.Name}: {one.Note?.ReplaceLineEndings(" ")}";
        Add("events.txt", Lines(lines));
    }

    /// <summary>
    /// Whether the name is that of the cluster or of one of its shards, pods or PVCs, even if deleted.
    /// </summary>
    bool IsOfCluster(string name)
    {
        var rest = name.StartsWith($"{ClusterNames.DataVolume}-{_observed.Key.Name}-", StringComparison.Ordinal)
            ? name[(ClusterNames.DataVolume.Length + 1)..]
            : name;
        return rest == _observed.Key.Name
            || (rest.StartsWith($"{_observed.Key.Name}-", StringComparison.Ordinal)
                && rest[_observed.Key.Name.Length..].All(letter => letter is '-' or (>= '0' and <= '9')));
    }

    /// <summary>Adds the logs of the server containers only, since other containers could print anything.</summary>
    Task AddServerLogsAsync(CancellationToken cancellationToken) => Parallel.ForEachAsync(
        _observed.Pods,
        new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancellationToken },
        async (pod, token) => await AddLogsAsync($"servers/{pod.Name}", pod.Pod, pod.Container, ServerLogLines, LogFilter.OfServer, token));

    async Task<IReadOnlyList<V1Pod>> FindOperatorsAsync(CancellationToken cancellationToken)
    {
        var options = OperatorPods.Selection;
        foreach (var ns in OperatorPods.NamespacesFor(_observed.Key))
        {
            var what = $"the operator's pods in {(ns is null ? "all namespaces" : $"namespace {ns}")}";
            if (await TryAsync(what, (client, token) => client.ListAsync<V1Pod>(ns, options, token), cancellationToken) is { } pods && (ns is null || pods.Items.Count > 0))
            {
                return Report(pods.Items);
            }
        }

        return Report([]);

        // If the cluster's own namespace has operator pods, assume that they manage it, and leave out all others.
        IReadOnlyList<V1Pod> Report(IReadOnlyList<V1Pod> pods)
        {
            if (pods.Count == 0)
            {
                RecordMissing($"the operator's log: no pod with the label {options.LabelSelector} was found");
            }

            return pods.Where(pod => pod.Metadata.NamespaceProperty == _observed.Key.Namespace).ToList() is [_, ..] own
                ? own
                : pods;
        }
    }

    Task AddOperatorAsync(V1Pod pod, CancellationToken cancellationToken)
    {
        var folder = $"operator/{pod.Metadata.NamespaceProperty}/{pod.Metadata.Name}";
        AddYaml($"{folder}/pod.yaml", [pod]);
        var container = pod.Status?.ContainerStatuses?.FirstOrDefault(status => status.Name == pod.Spec?.Containers[0].Name);
        return AddLogsAsync(
            folder,
            pod,
            container,
            OperatorLogLines,
            log => LogFilter.OfOperator(log, _observed.Key),
            cancellationToken);
    }

    async Task AddLogsAsync(string folder, V1Pod pod, V1ContainerStatus? container, int lines, Func<string, string> filter, CancellationToken cancellationToken)
    {
        if (container is null)
        {
            return;
        }

        await Task.WhenAll(AddAsync("log.txt", isPrevious: false), container.RestartCount > 0 ? AddAsync("log-previous.txt", isPrevious: true) : Task.CompletedTask);

        async Task AddAsync(string file, bool isPrevious)
        {
            var log = await TryAsync($"{folder}/{file}", (client, token) => client.ReadLogAsync(NamespacedName.Of(pod), container.Name, lines, isPrevious, token), cancellationToken);
            if (log is not null)
            {
                Add($"{folder}/{file}", filter(log));
            }
        }
    }

    async Task AddVersionsAsync(IReadOnlyList<V1Pod> operators, CancellationToken cancellationToken)
    {
        var kubernetes = await TryAsync("the version of Kubernetes", (client, token) => client.GetVersionAsync(token), cancellationToken);
        Add("versions.txt", Lines([
            $"slotwise doctor: {ProgramVersion.Text}",
            $"Kubernetes: {kubernetes?.GitVersion ?? "unknown"}",
            .. operators.Select(pod => $"operator {pod.Metadata.Name}: {pod.Spec?.Containers[0].Image}"),
            .. _observed.Pods.Select(pod => $"{pod.Name}: {pod.Container?.Image}, version "
                + $"{pod.Server?.Info.ValkeyVersion ?? pod.Server?.Info.RedisVersion ?? "unknown"}"),
        ]));
    }

    /// <summary>
    /// Sends an API request for the support bundle. On failure, lists <paramref name="what"/> in the bundle's
    /// missing.txt and returns null.
    /// </summary>
    async Task<T?> TryAsync<T>(
        string what, Func<KubernetesApi, CancellationToken, Task<T>> request, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await api.RequestAsync(request, cancellationToken);
        }
        catch (Exception error) when (ErrorText.TryDescribe(error) is { } line)
        {
            RecordMissing($"{what}: {line}");
            return null;
        }
    }

    void RecordMissing(string line)
    {
        lock (_missing)
        {
            _missing.Add(line);
        }
    }

    void AddYaml<T>(string path, IEnumerable<T> objects)
        where T : class, IKubernetesObject<T>
    {
        List<JsonNode> documents = [.. objects.Select(one => _redaction.OfObject(JsonSerializer.SerializeToNode(one, T.JsonTypeInfo)!))];
        Store(path, string.Join("---\n", documents.Select(KubernetesYaml.Write)));
    }

    void Add(string path, string text) => Store(path, _redaction.OfText(text));

    void Store(string path, string clean)
    {
        if (clean.Length > 0)
        {
            lock (_files)
            {
                _files[path] = clean;
            }
        }
    }
}
