using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Notifies the servers of terminating pods that no replacement will come, as their cluster or namespace is being
/// deleted. Otherwise their preStop hooks wait the whole grace period for a replica, which saves the keys when only the
/// pods are deleted. A pod cannot distinguish the cases, as Kubernetes deletes a namespace's pods first.
/// </summary>
/// <remarks>
/// The credentials Secret is deleted with the cluster, so this class remembers how it last reached each server. If that
/// is lost, the pods only take longer to terminate.
/// </remarks>
sealed class DeletionNotifier(ClusterCaches caches, IKubernetesApi kubernetes, IRedisServers redis, TimeProvider time)
{
    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    readonly DeletedNamespaces _namespaces = new(caches, kubernetes, time);
    readonly Lock _lock = new();

    /// <summary>
    /// How to reach each server that has not yet been told that its cluster is being deleted, by cluster and pod UID.
    /// </summary>
    readonly SortedDictionary<NamespacedName, SortedDictionary<string, Contact>> _contacts = [];

    /// <summary>Remembers the address and login of each server that responded.</summary>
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

    /// <summary>Notifies the terminating servers of clusters of this name whose pods will not be replaced.</summary>
    /// <returns>Whether some server could not be notified, so that the caller should retry.</returns>
    public async Task<bool> NotifyClusterAsync(NamespacedName key, CancellationToken cancellationToken)
    {
        var pods = caches.Pods.OwnedBy(key);
        var terminating = FindContacts(key, pods).Where(known => IsInGracePeriod(known.Pod)).ToList();
        if (pods.Any(IsInGracePeriod)
            && pods.All(pod => pod.Metadata.DeletionTimestamp is not null)
            && await _namespaces.IsDeletedAsync(key.Namespace, cancellationToken))
        {
            return await NotifyAndDeleteAsync(key, terminating.Select(known => known.Contact), cancellationToken);
        }

        var abandoned = terminating.Where(known => IsClusterDeleted(key, known.Pod, known.Contact));
        return await NotifyAsync(key, abandoned.Select(known => known.Contact), cancellationToken);
    }

    /// <summary>Notifies all known servers in a namespace, if that namespace is being deleted.</summary>
    public async Task NotifyNamespaceAsync(string ns, CancellationToken cancellationToken)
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
            await Task.WhenAll(
                clusters.Select(known => NotifyAndDeleteAsync(known.Key, known.Contacts, cancellationToken)));
        }
    }

    async Task<bool> NotifyAndDeleteAsync(
        NamespacedName key, IEnumerable<Contact> servers, CancellationToken cancellationToken)
    {
        var notifying = NotifyAsync(key, servers, cancellationToken);
        await Task.WhenAll(notifying, _namespaces.SpeedUpDeletionAsync(key, cancellationToken));
        return await notifying;
    }

    /// <summary>Whether the pod is terminating and within its grace period, so that its preStop hook may run.</summary>
    bool IsInGracePeriod(V1Pod pod) => pod.Metadata.DeletionTimestamp > time.GetUtcNow();

    /// <summary>Returns the pods whose servers can be contacted, and forgets those of pods that are gone.</summary>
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

    /// <summary>
    /// Whether both the cluster and the pod's StatefulSet are deleted. A StatefulSet that outlives its cluster still
    /// replaces pods.
    /// </summary>
    bool IsClusterDeleted(NamespacedName key, V1Pod pod, Contact contact) =>
        (caches.Clusters.Get(key)?.Metadata is not { DeletionTimestamp: null } live || live.Uid != contact.ClusterUid)
        && !caches.StatefulSets.OwnedBy(key).Any(set =>
            set.Metadata.DeletionTimestamp is null && pod.Metadata.IsControlledBy(set.Metadata.Uid));

    /// <summary>Signals terminating servers' preStop hooks not to wait for replacement pods.</summary>
    /// <returns>Whether some server could not be notified.</returns>
    async Task<bool> NotifyAsync(
        NamespacedName key, IEnumerable<Contact> servers, CancellationToken cancellationToken) =>
        (await Task.WhenAll(servers.Select(server => TryNotifyAsync(key, server, cancellationToken)))).Contains(false);

    /// <summary>Signals a terminating server's preStop hook not to wait for a replacement pod.</summary>
    /// <returns>False if the server may still be running and has not been notified.</returns>
    async Task<bool> TryNotifyAsync(NamespacedName key, Contact contact, CancellationToken cancellationToken)
    {
        var server = contact.Server;
        try
        {
            // Check the server's identity first, as another pod may have this address by now.
            await redis.Get(server.Endpoint, server.PodUid, contact.Login).ExecuteIfAsync(
                [ServerInfo],
                answers => ServerIdentity.TryRead(ServerInfo.Read(answers[0]), out var identity, out _)
                    && identity.PodUid == server.PodUid,
                [ServerCommands.ConfigSet(VolumeReport.Directive, HandoverLimits.DismissedTitle)],
                StepContext.ReplyTimeout,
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
