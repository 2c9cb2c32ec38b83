using System.Text.Json;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The Secret that Jobs mount. It holds an ACL user's password only while that user's Jobs may start.
/// </summary>
public static class JobSecret
{
    public const string IdentityKey = "identity";
    public const string ServersKey = "servers.json";

    public static string NameOf(string cluster) => $"{cluster}-slotwise-jobs";

    /// <summary>Finds the Secret by name regardless of its owner, as a restored Secret has no owner yet.</summary>
    public static V1Secret? Find(string cluster, IEnumerable<V1Secret> secrets) =>
        secrets.FirstOrDefault(secret => secret.Metadata.Name == NameOf(cluster));

    /// <summary>
    /// Returns the ID that distinguishes the cluster's backups from those of another cluster with the same name. It
    /// survives a namespace restore. A copy in another namespace gets its own ID, as the original may still run.
    /// </summary>
    public static string IdentityOf(RedisCluster cluster, V1Secret? live) =>
        Credentials.Read(live, IdentityKey) is { } known
        && known.StartsWith($"{cluster.Metadata.NamespaceProperty}/", StringComparison.Ordinal)
        && (live!.Metadata.IsControlledBy(cluster.Metadata.Uid) || live.Metadata.OwnerReferences is null or [])
            ? known
            : $"{cluster.Metadata.NamespaceProperty}/{cluster.Metadata.Uid}";

    public static V1Secret Build(
        RedisCluster cluster, V1Secret? live, JobServers servers, params IEnumerable<RedisCredentials?> logins)
    {
        var data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
        {
            [IdentityKey] = Encoding.UTF8.GetBytes(IdentityOf(cluster, live)),
        };
        foreach (var login in logins.OfType<RedisCredentials>())
        {
            data[login.User] = Encoding.UTF8.GetBytes(login.Password);
            data[ServersKey] = JsonSerializer.SerializeToUtf8Bytes(servers, JobJson.Default.JobServers);
        }

        var metadata = ClusterMetadata.Owned(cluster, NameOf(cluster.Metadata.Name!));
        return new V1Secret { Metadata = metadata, Type = "Opaque", Data = data };
    }
}
