using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Tools.Live;

/// <summary>How commands read one cluster. Servers are asked directly, or else through the API server.</summary>
sealed class LiveCluster(KubernetesConfiguration configuration, NamespacedName name) : IAsyncDisposable
{
    readonly RedisConnectionPool _redis = new();
    ForwardedNodes? _forwarded;
    bool _isRouteKnown;
    bool _isForwarding;

    public LiveApi Api { get; } = new(configuration);

    /// <summary>For further questions to the servers.</summary>
    public IRedisNodes Redis => _isForwarding ? _forwarded! : _redis;

    /// <summary>Gives the local port that leads to a pod's address; null while pods are reached directly.</summary>
    public Func<RedisEndpoint, RedisEndpoint>? Forward => _isForwarding ? _forwarded!.Map : null;

    public NamespacedName Name => name;

    /// <summary>One line if the API server has refused to forward a connection; else null.</summary>
    public string? ForwardFailure => _forwarded?.Failure is { } failure
        ? $"the pods of {name.Name} cannot be reached from here, nor through the API server ({failure}): ask for a "
            + "role that allows get and create on pods/portforward, or run this inside the cluster"
        : null;

    /// <summary>One line about a server that should run and does not answer; null if there is none.</summary>
    public static string? FindHungServer(ClusterView view) => view.Observation.Pods.FirstOrDefault(IsSilent) switch
    {
        null => null,
        var pod when view.Observation.Host(pod.Host) is { IsReady: false } =>
            $"the server in pod {pod.Name} does not answer, and its node {pod.Host} is not Ready: "
            + "start the node, or delete its Node if it is off for good",
        var pod => $"the server in pod {pod.Name} runs and does not answer ({pod.WhyNoAnswer}): see kubectl logs -n "
            + $"{view.Observation.Key.Namespace} {pod.Name}, and try again when it answers or was replaced",
    };

    /// <exception cref="UserErrorException">There is no such cluster, or the API server does not answer.</exception>
    public Task<RedisCluster> ReadResourceAsync(CancellationToken cancellationToken) => Api.GetClusterAsync(name, cancellationToken);

    /// <summary>The observation has no hosts for a user who may not read Nodes.</summary>
    /// <param name="cluster">The resource as it is, or as it would be after a change.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="UserErrorException">A right is missing, the API server does not answer, or no ready pod can be reached.</exception>
    public async Task<ClusterView> ObserveAsync(RedisCluster cluster, CancellationToken cancellationToken)
    {
        var view = await ObserveAnywayAsync(cluster, cancellationToken);
        return FindOutOfReach(view) is { } line ? throw new UserErrorException(line) : view;
    }

    /// <summary>One line if pods are ready and no server answers; else null.</summary>
    public string? FindOutOfReach(ClusterView view) => !view.Observation.IsOutOfReach || view.Observation.Pods.First(pod => pod.IsServerReady) is not { } ready ? null
        : ForwardFailure
            ?? $"no server of {name.Name} answers at its address ({ready.WhyNoAnswer}) or "
            + $"through the API server, though pods are ready: see kubectl logs -n {name.Namespace} {ready.Name}, "
            + "and try again";

    /// <summary>As <see cref="ObserveAsync"/>, also where no server can be reached.</summary>
    public async Task<ClusterView> ObserveAnywayAsync(RedisCluster cluster, CancellationToken cancellationToken)
    {
        var caches = await LiveCaches.ReadAsync(Api, cluster, cancellationToken);
        ClusterObservation? last = null;
        var archiver = cluster.Spec.IsArchived ? caches.Archivers(cluster) : null;
        IReadOnlyList<V1Pod> pods = [.. caches.Pods.List(), .. archiver?.Pods ?? []];
        return new ClusterView(await AskAsync(pods, LookAsync) with { UnsearchedMasters = [] });

        async Task<(ClusterObservation, bool?)> LookAsync()
        {
            if (last is null || await _forwarded!.TryConnectAsync(last, cancellationToken))
            {
                last = await AskServersAsync();
            }

            // The first round also opened all connections, which takes a busy machine most of a server's time.
            var hasAnswered = last.Members.Any() || last.Pods.Any(pod => pod.IsAtGate || pod.IsLoading);
            last = hasAnswered && !_isForwarding && last.Pods.Any(IsSilent) ? await AskServersAsync() : last;
            return (last, hasAnswered || last.Pods.Any(pod => pod.IsRunning) ? hasAnswered : null);
        }

        // The operator is taken to have seen everything.
        Task<ClusterObservation> AskServersAsync() =>
            new ClusterObserver(caches, Redis, TimeProvider.System)
            {
                WatchedSince = cluster.Metadata.CreationTimestamp ?? DateTimeOffset.UnixEpoch,
                TriesServices = false,
                Usage = null,
                Archivers = new(caches, Redis, TimeProvider.System) { Patience = ArchiverObserver.AnswersWithin },
                Gateways = new GatewayObserver(caches, findOperatorImage: FindGatewayImage),
            }.ObserveAsync(cluster, cancellationToken);

        // Only the operator knows its image. A gateway that runs is taken to have it.
        bool FindGatewayImage(NamespacedName key, out string? image)
        {
            caches.Gateways.TryGet(ClusterCaches.GatewaysOf(cluster).Single(), out var running);
            image = GatewayObjects.ImageOf(running) ?? "the operator's image";
            return true;
        }
    }

    /// <summary>
    /// Outside of Kubernetes, the addresses of pods mostly lead nowhere. So if no server answers, they are asked again
    /// through the API server. The route that has worked once is kept.
    /// </summary>
    /// <param name="lookAsync">Asks by <see cref="Redis"/>. Says whether any answered; null if none runs.</param>
    public async Task<T> AskAsync<T>(IReadOnlyList<V1Pod> pods, Func<Task<(T, bool?)>> lookAsync)
    {
        (_forwarded ??= new ForwardedNodes(Api, name.Namespace)).Pods = pods;
        var (seen, hasAnswered) = await lookAsync();
        if (hasAnswered == false && !_isRouteKnown && !_forwarded.IsForbidden)
        {
            _isForwarding = true;
            (seen, hasAnswered) = await lookAsync();
            _isForwarding = hasAnswered == true;
        }

        _isRouteKnown |= hasAnswered == true;
        return seen;
    }

    /// <summary>One line that says how it shows that no operator looks after the cluster; null if one does, or nothing shows.</summary>
    public Task<string?> FindMissingOperatorAsync(ClusterView view, CancellationToken cancellationToken) =>
        new OperatorPresence(Api, Redis, view).FindAbsenceAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _redis.DisposeAsync();
        if (_forwarded is not null)
        {
            await _forwarded.DisposeAsync();
        }

        Api.Dispose();
    }

    static bool IsSilent(PodObservation pod) =>
        pod is { Server: null, IsStarting: false, IsTerminating: false, IsAtGate: false, IsRunning: true, StartProblem: null };
}
