using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Tells the servers of deleted pods that no pod will follow, because their cluster or its namespace is being deleted.
/// Their hooks would wait for a replica for the whole grace period: to a pod, this looks like the deletion of all pods,
/// where that wait saves the keys. Kubernetes deletes the pods of a namespace before everything else in it.
/// </summary>
/// <remarks>
/// The Secret with the login goes with the cluster, so this class remembers how it last reached each server. If that
/// memory is lost, the pods only take longer to end.
/// </remarks>
sealed class ServerDismissal(ClusterCaches caches, IKubernetesApi kubernetes, IRedisNodes redis, TimeProvider time)
{
    static readonly RedisCommand<RedisInfo> WhoAreYou = ServerCommands.Info("server");

    readonly DeletedNamespaces _namespaces = new(caches, kubernetes, time);
    readonly Lock _lock = new();

    /// <summary>The servers that have not been told, by cluster and by the uid of the pod.</summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, Contact>> _contacts = [];

    /// <summary>Notes how the servers that answered were reached.</summary>
    public void Remember(ClusterObservation observation)
    {
        if (Credentials.ForOperator(observation.CredentialsSecret) is not { } login)
        {
            return;
        }

        lock (_lock)
        {
            if (!_contacts.TryGetValue(observation.Key, out var contacts))
            {
                _contacts[observation.Key] = contacts = new(StringComparer.Ordinal);
            }

            foreach (var pod in observation.Pods.Where(pod => pod.Server is not null))
            {
                contacts[pod.Uid] = new Contact(observation.Cluster.Metadata.Uid!, pod.Reference!, login);
            }
        }
    }

    /// <summary>Tells those servers of the clusters of this name for which no pod will follow.</summary>
    /// <returns>Whether a server is left that could not be told.</returns>
    public async Task<bool> DismissAsync(NamespacedName key, CancellationToken cancellationToken)
    {
        var pods = caches.Pods.OwnedBy(key);
        var ending = FindContacts(key, pods).Where(known => IsEnding(known.Pod)).ToList();
        if (pods.Any(IsEnding)
            && pods.All(pod => pod.Metadata.DeletionTimestamp is not null)
            && await _namespaces.IsDeletedAsync(key.Namespace, cancellationToken))
        {
            return await ReleaseAsync(key, ending.Select(known => known.Contact), cancellationToken);
        }

        var dismissed = ending.Where(known => IsClusterDeleted(key, known.Pod, known.Contact));
        return await TellAsync(key, dismissed.Select(known => known.Contact), cancellationToken);
    }

    /// <summary>Tells all servers of a namespace, if it is being deleted.</summary>
    public async Task DismissAllAsync(string ns, CancellationToken cancellationToken)
    {
        List<(NamespacedName Key, List<Contact> Contacts)> clusters;
        lock (_lock)
        {
            clusters =
            [
                .. from cluster in _contacts
                   where cluster.Key.Namespace == ns
                   select (cluster.Key, cluster.Value.Values.ToList()),
            ];
        }

        if (clusters.Count > 0 && await _namespaces.IsDeletedAsync(ns, cancellationToken))
        {
            await Task.WhenAll(clusters.Select(known => ReleaseAsync(known.Key, known.Contacts, cancellationToken)));
        }
    }

    async Task<bool> ReleaseAsync(NamespacedName key, IEnumerable<Contact> servers, CancellationToken cancellationToken)
    {
        var telling = TellAsync(key, servers, cancellationToken);
        await Task.WhenAll(telling, _namespaces.ReleaseAsync(key, cancellationToken));
        return await telling;
    }

    /// <summary>Whether the pod is being deleted and its grace period is not over, so that its hook may run.</summary>
    bool IsEnding(V1Pod pod) => pod.Metadata.DeletionTimestamp > time.GetUtcNow();

    /// <summary>The pods whose servers can be told. Forgets the servers of pods that are gone.</summary>
    List<(V1Pod Pod, Contact Contact)> FindContacts(NamespacedName key, IReadOnlyList<V1Pod> pods)
    {
        lock (_lock)
        {
            if (!_contacts.Remove(key, out var known))
            {
                return [];
            }

            var left = new SortedDictionary<string, Contact>(StringComparer.Ordinal);
            var found = new List<(V1Pod, Contact)>();
            foreach (var pod in pods)
            {
                if (known.TryGetValue(pod.Metadata.Uid!, out var contact))
                {
                    left[pod.Metadata.Uid!] = contact;
                    found.Add((pod, contact));
                }
            }

            if (left.Count > 0)
            {
                _contacts[key] = left;
            }

            return found;
        }
    }

    /// <summary>A cluster may be deleted without its StatefulSets, which then go on replacing their pods.</summary>
    bool IsClusterDeleted(NamespacedName key, V1Pod pod, Contact contact) =>
        (caches.Clusters.Get(key)?.Metadata is not { DeletionTimestamp: null } live || live.Uid != contact.ClusterUid)
        && !caches.StatefulSets.OwnedBy(key).Any(set =>
            set.Metadata.DeletionTimestamp is null && pod.Metadata.IsControlledBy(set.Metadata.Uid));

    /// <returns>Whether a server is left that could not be told.</returns>
    async Task<bool> TellAsync(NamespacedName key, IEnumerable<Contact> servers, CancellationToken cancellationToken) =>
        (await Task.WhenAll(servers.Select(server => TryTellAsync(key, server, cancellationToken)))).Contains(false);

    /// <returns>False if the server may still run and has not been told.</returns>
    async Task<bool> TryTellAsync(NamespacedName key, Contact contact, CancellationToken cancellationToken)
    {
        var server = contact.Server;
        try
        {
            // Another pod may have the address by now.
            await redis.Get(server.Endpoint, server.PodUid, contact.Login).ExecuteIfAsync(
                [WhoAreYou],
                answers => ServerIdentity.TryRead(WhoAreYou.Read(answers[0]), out var identity, out _)
                    && identity.PodUid == server.PodUid,
                [ServerCommands.ConfigSet(VolumeReport.Directive, HandoverLimits.DismissedTitle)],
                StepContext.AnswerTimeout,
                cancellationToken);
        }
        catch (Exception e) when (e is RedisConnectionException or RedisServerException)
        {
            return false;
        }

        lock (_lock)
        {
            _contacts.GetValueOrDefault(key)?.Remove(server.PodUid);
        }

        return true;
    }

    sealed record Contact(string ClusterUid, ServerReference Server, RedisCredentials Login);
}
