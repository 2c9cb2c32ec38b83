using System.Globalization;
using k8s;
using k8s.Models;
using Slotwise.Redis;

namespace Slotwise.Bench.OnCluster;

/// <summary>What a user does without an operator: a StatefulSet of the same image, and redis-cli to make a cluster of its pods.</summary>
sealed class PlainCluster(BenchNamespace home, string name) : IMeasuredCluster, IAsyncDisposable
{
    public const string Image = "redis:7.0";
    public const string VolumeSize = "1Gi";

    /// <summary>Those of common charts.</summary>
    public const string PingProbes =
        """
        readinessProbe: {exec: {command: [redis-cli, ping]}, periodSeconds: 5}
                livenessProbe: {exec: {command: [redis-cli, ping]}, periodSeconds: 5, timeoutSeconds: 5}
        """;

    static readonly TimeSpan Within = TimeSpan.FromSeconds(240);

    int _shards;

    /// <summary>Its probes; by default the one that costs least and is ready soonest.</summary>
    public string Probes { get; init; } = $"readinessProbe: {{tcpSocket: {{port: {Security.Port}}}, periodSeconds: 1}}";

    /// <summary>cluster-node-timeout; by default that of Redis.</summary>
    public int NodeTimeoutMs { get; init; } = 15_000;

    /// <summary>Whether each of three nodes gets a master, and the replica of another.</summary>
    public bool IsSpread { get; init; }

    public ClusterPods Pods { get; } = new(home, $"app={name}");

    /// <summary>Starts the pods, makes a cluster of them with one replica to each master, and waits until all of them serve.</summary>
    public async Task CreateAsync(int shards, bool onVolumes, CancellationToken cancellationToken)
    {
        _shards = shards;
        var set = KubernetesYaml.Deserialize<V1StatefulSet>(Manifest(2 * shards, onVolumes));
        if (await home.SecureAsync(name, cancellationToken) is { } secret)
        {
            var pod = set.Spec.Template.Spec;
            pod.Volumes = [.. pod.Volumes ?? [], new V1Volume { Name = "access", Secret = new V1SecretVolumeSource { SecretName = secret } }];
            pod.Containers[0].VolumeMounts.Add(new V1VolumeMount { Name = "access", MountPath = "/access" });
            pod.Containers[0].Args = Security.ServerArguments;
        }

        if (IsSpread)
        {
            set.Spec.Template.Spec.TopologySpreadConstraints =
            [
                new V1TopologySpreadConstraint
                {
                    TopologyKey = "kubernetes.io/hostname",
                    MaxSkew = 1,
                    WhenUnsatisfiable = "DoNotSchedule",
                    LabelSelector = set.Spec.Selector,
                },
            ];
        }

        await home.Api.AppsV1.CreateNamespacedStatefulSetAsync(set, BenchNamespace.Name, cancellationToken: cancellationToken);
        var servers = await WaitUntilUpAsync([], cancellationToken);
        if (IsSpread)
        {
            // redis-cli makes masters of the first half, and gives master N the replica N + 1 of the second half.
            var byNode = (await Pods.ListAsync(cancellationToken)).OrderBy(pod => pod.Spec.NodeName).Index();
            servers = [.. byNode.OrderBy(pod => pod.Index % 2).Select(pod => ClusterPods.EndpointOf(pod.Item))];
        }

        await RedisCli.RunAsync(["--cluster", "create", .. servers.Select(server => $"{server}"), "--cluster-replicas", "1", "--cluster-yes"], cancellationToken);
        await WaitUntilWholeAsync([], cancellationToken);
    }

    /// <summary>
    /// What the handbook says: more pods, add the first of them as masters, rebalance, add the others as replicas. Each command waits until all servers agree: a
    /// rebalance that begins before a new master serves fails and leaves a slot open.
    /// </summary>
    public async Task AddShardsAsync(int count, CancellationToken cancellationToken)
    {
        await ScaleAsync(_shards + count, cancellationToken);
        var servers = await WaitUntilUpAsync([], cancellationToken);
        var members = servers.SkipLast(2 * count).ToList();
        var masters = servers.TakeLast(2 * count).Take(count).ToList();
        foreach (var master in masters)
        {
            await AddAsync(master, []);
        }

        await RedisCli.RunAsync(["--cluster", "rebalance", $"{servers[0]}", "--cluster-use-empty-masters"], cancellationToken);
        await WaitUntilAgreedAsync(members, cancellationToken);
        foreach (var (replica, master) in servers.TakeLast(count).Zip(masters))
        {
            await AddAsync(replica, ["--cluster-slave", "--cluster-master-id", $"{await Pods.IdAsync(master, cancellationToken)}"]);
        }

        await WaitUntilWholeAsync([], cancellationToken);

        async Task AddAsync(RedisEndpoint server, IReadOnlyList<string> role)
        {
            await RedisCli.RunAsync(["--cluster", "add-node", $"{server}", $"{servers[0]}", .. role], cancellationToken);
            members.Add(server);
            await WaitUntilAgreedAsync(members, cancellationToken);
        }
    }

    /// <summary>Empties the masters that were added last, takes them and their replicas out of the cluster, and ends their pods.</summary>
    public async Task RemoveShardsAsync(int count, CancellationToken cancellationToken)
    {
        var servers = await WaitUntilUpAsync([], cancellationToken);
        var leaving = await Task.WhenAll(servers.TakeLast(2 * count).Select(server => Pods.IdAsync(server, cancellationToken)));
        await RedisCli.RunAsync(["--cluster", "rebalance", $"{servers[0]}", "--cluster-weight", .. leaving.Take(count).Select(id => $"{id}=0")], cancellationToken);
        await WaitUntilAgreedAsync(servers, cancellationToken);
        foreach (var id in leaving.Reverse())
        {
            await RedisCli.RunAsync(["--cluster", "del-node", $"{servers[0]}", $"{id}"], cancellationToken);
        }

        await ScaleAsync(_shards - count, cancellationToken);
        await WaitUntilWholeAsync([], cancellationToken);
    }

    public Task WaitUntilWholeAsync(IReadOnlyList<V1Pod> gone, CancellationToken cancellationToken) => Waiting.UntilAsync(
        $"the servers of the StatefulSet {name} are a cluster", Within, () => Pods.AreWholeAsync(_shards, gone, cancellationToken), cancellationToken);

    /// <summary>Tells the servers where the others are, after all of them came back at new addresses.</summary>
    public async Task IntroduceAsync(IReadOnlyList<V1Pod> gone, CancellationToken cancellationToken)
    {
        var servers = await WaitUntilUpAsync(gone, cancellationToken);
        foreach (var server in servers)
        {
            foreach (var other in servers.Where(other => other != server))
            {
                await RedisCli.RunAsync(["-h", server.Host, "CLUSTER", "MEET", other.Host, $"{other.Port}"], cancellationToken);
            }
        }
    }

    /// <summary>Waits until the cluster is whole after servers came back at new addresses, and tells replicas anew whom to copy: by themselves they go on asking at the old address.</summary>
    public Task RepairAsync(CancellationToken cancellationToken) => Waiting.UntilAsync(
        $"the servers of the StatefulSet {name} are a cluster",
        Within,
        async () =>
        {
            await Pods.ReconnectAsync(cancellationToken);
            return await Pods.AreWholeAsync(_shards, [], cancellationToken);
        },
        cancellationToken);

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        await home.Api.AppsV1.DeleteNamespacedStatefulSetAsync(name, BenchNamespace.Name, cancellationToken: cancellationToken);
        await Pods.WaitUntilGoneAsync(cancellationToken);
    }

    public ValueTask DisposeAsync() => Pods.DisposeAsync();

    /// <summary>Waits until the pods are ready, none of which is one of <paramref name="gone"/>, and says where their servers are, by ordinal.</summary>
    async Task<IReadOnlyList<RedisEndpoint>> WaitUntilUpAsync(IReadOnlyList<V1Pod> gone, CancellationToken cancellationToken)
    {
        IReadOnlyList<V1Pod> pods = [];
        await Waiting.UntilAsync(
            $"the pods of the StatefulSet {name} are ready",
            Within,
            async () => ClusterPods.AreReady(pods = await Pods.ListAsync(cancellationToken), 2 * _shards, gone),
            cancellationToken);
        return [.. pods.OrderBy(pod => int.Parse(pod.Metadata.Name[(name.Length + 1)..], CultureInfo.InvariantCulture)).Select(ClusterPods.EndpointOf)];
    }

    async Task ScaleAsync(int shards, CancellationToken cancellationToken)
    {
        _shards = shards;
        var patch = new V1Patch($$"""{"spec": {"replicas": {{2 * shards}} } }""", V1Patch.PatchType.MergePatch);
        await home.Api.AppsV1.PatchNamespacedStatefulSetScaleAsync(patch, name, BenchNamespace.Name, cancellationToken: cancellationToken);
    }

    Task WaitUntilAgreedAsync(IReadOnlyList<RedisEndpoint> members, CancellationToken cancellationToken) => Waiting.UntilAsync(
        string.Create(CultureInfo.InvariantCulture, $"{members.Count} servers of the StatefulSet {name} agree"), Within, () => Pods.AgreeAsync(members, cancellationToken), cancellationToken);

    string Manifest(int pods, bool onVolumes) => string.Create(
        CultureInfo.InvariantCulture,
        $$"""
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: {{name}}
        spec:
          serviceName: {{name}}
          replicas: {{pods}}
          podManagementPolicy: Parallel
          selector:
            matchLabels: {app: {{name}}}
          template:
            metadata:
              labels: {app: {{name}}}
            spec:
              containers:
              - name: redis
                image: {{Image}}
                command:
                - redis-server
                - --protected-mode no
                - --dir /data
                - --save ""
                - --appendonly {{(onVolumes ? "yes" : "no")}}
                - --cluster-enabled yes
                - --cluster-node-timeout {{NodeTimeoutMs}}
                - --cluster-announce-ip $(POD_IP)
                - --cluster-require-full-coverage no
                - --cluster-allow-replica-migration no
                - --repl-diskless-sync-delay 0
                env:
                - name: POD_IP
                  valueFrom: {fieldRef: {fieldPath: status.podIP} }
                {{Probes}}
                volumeMounts:
                - {name: data, mountPath: /data}
        {{(onVolumes ? Claims : Directories)}}
        """);

    const string Directories =
        """
              volumes:
              - name: data
                emptyDir: {}
        """;

    const string Claims =
        $$"""
          volumeClaimTemplates:
          - metadata: {name: data}
            spec:
              accessModes: [ReadWriteOnce]
              resources: {requests: {storage: "{{VolumeSize}}"} }
        """;
}
