using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Reconcilers.State;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Status;

/// <summary>Reads what <c>slotwise status</c> shows: the resource, its pods and, where they can be reached, the Redis nodes in them.</summary>
sealed class ClusterReader(KubernetesConfiguration configuration, string cluster, string? ns) : IAsyncDisposable
{
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1);

    readonly KubernetesClient _kubernetes = new(configuration, TimeProvider.System);
    readonly NamespacedName _name = new(ns ?? configuration.Namespace, cluster);
    readonly RedisConnectionPool _redis = new();

    /// <summary>How to encrypt, where that is not read from the cluster's Secrets.</summary>
    public RedisTls? Tls { get; init; }

    /// <summary>As whom to log in, where that is not read from the cluster's Secrets.</summary>
    public RedisCredentials? Login { get; init; }

    /// <summary>Looks once.</summary>
    /// <exception cref="UserErrorException">There is no such cluster.</exception>
    public async Task<ClusterPicture> ReadAsync(CancellationToken cancellationToken)
    {
        var resource = await ReadResourceAsync(cancellationToken);
        var pods = await _kubernetes.ListAsync<V1Pod>(
            _name.Namespace,
            new ListOptions { LabelSelector = $"{RedisClusterLabels.Cluster}={_name.Name}", Limit = null },
            cancellationToken);
        var secrets = new ClusterSecrets(_kubernetes, resource, Tls);
        var secret = await secrets.TryReadCredentialsAsync(cancellationToken);
        var doors = await secrets.FindDoorsAsync(secret, cancellationToken);
        var login = Credentials.ForOperator(secret) ?? Login ?? await secrets.TryReadLoginAsync(cancellationToken);
        var pictures = await Task.WhenAll(pods.Items.Select(pod => ReadPodAsync(pod, doors, login, cancellationToken)));
        return new ClusterPicture(resource, [.. pictures.OrderBy(pod => pod.Shard).ThenBy(pod => pod.Name.Length).ThenBy(pod => pod.Name, StringComparer.Ordinal)]);
    }

    /// <summary>How to log in as an application; null where it needs no password.</summary>
    /// <exception cref="UserErrorException">It needs a password or roots, and whoever runs this may not read them.</exception>
    public async Task<RedisCredentials?> FindClientLoginAsync(CancellationToken cancellationToken)
    {
        var secrets = new ClusterSecrets(_kubernetes, await ReadResourceAsync(cancellationToken), Tls);
        await secrets.GetDoorsAsync(cancellationToken);
        return Login ?? await secrets.TryReadLoginAsync(cancellationToken) ?? (secrets.Password is { } source
            ? throw new UserErrorException($"clients of {_name.Name} need a password, and key {source.Key} of Secret {source.Name} cannot be read or is empty: give it with --password-file FILE")
            : null);
    }

    public async ValueTask DisposeAsync()
    {
        await _redis.DisposeAsync();
        _kubernetes.Dispose();
    }

    async Task<RedisCluster> ReadResourceAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _kubernetes.GetAsync<RedisCluster>(_name.Namespace, _name.Name, cancellationToken);
        }
        catch (KubernetesApiException error) when (error.IsNotFound)
        {
            throw ErrorText.NoCluster(_name, error);
        }
    }

    async Task<PodPicture> ReadPodAsync(V1Pod pod, ServerDoors? doors, RedisCredentials? login, CancellationToken cancellationToken)
    {
        var name = pod.Metadata.Name ?? "";
        var isReady = pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) ?? false;
        var picture = new PodPicture(name, ClusterMetadata.ShardOf(pod.Metadata) ?? -1, isReady, Trouble(pod), Node: null);
        if (doors is null || pod.Status?.PodIP is not { Length: > 0 } address)
        {
            return picture;
        }

        var info = ServerCommands.Info("replication", "memory", "keyspace");
        try
        {
            return await doors.AskAsync(address, name, async endpoint =>
            {
                var replies = await _redis.Get(endpoint, pod.Metadata.Uid ?? "", login).ExecuteAsync([ClusterCommands.Nodes, info], AnswerWithin, cancellationToken);
                var nodes = ClusterCommands.Nodes.Read(replies[0]);
                var node = nodes.Myself is { } myself ? new NodePicture(myself, info.Read(replies[1]), nodes.Nodes.Count(other => !other.IsInHandshake)) : null;
                return picture with { Node = node, Endpoint = endpoint };
            });
        }
        catch (RedisException)
        {
            // Not up yet, gone already, or not reachable from this machine: all of it is shown as "no answer".
            return picture with { Endpoint = doors.Of(address, name)[0] };
        }
    }

    static string? Trouble(V1Pod pod)
    {
        foreach (var container in pod.Status?.ContainerStatuses ?? [])
        {
            // The first waits are how every pod begins.
            if (container.State?.Waiting is { Reason: { } reason } waiting && reason is not ("ContainerCreating" or "PodInitializing"))
            {
                return string.IsNullOrEmpty(waiting.Message) ? reason : $"{reason}: {waiting.Message}";
            }
        }

        return pod.Status?.Conditions?.FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "False" }) is { } unscheduled
            ? $"{unscheduled.Reason}: {unscheduled.Message}"
            : null;
    }
}
