namespace Slotwise.Reconcilers.Objects;

/// <summary>The Secret with the generated password of a user in <c>spec.users</c>.</summary>
public static class UserPasswordSecret
{
    public static string NameOf(string cluster, string user) =>
        $"{ClusterNames.AuthSecret(cluster)}-{ClusterNames.UserSuffix(user)}";

    /// <summary>Returns the user whose password Secret this is; null for any other Secret, including a copy.</summary>
    public static string? UserOf(V1ObjectMeta secret, string cluster) =>
        secret.Labels?.GetValueOrDefault(RedisClusterLabels.User) is { } user && secret.Name == NameOf(cluster, user)
            ? user
            : null;

    public static V1Secret Build(RedisCluster cluster, string user, string password) => new()
    {
        Metadata = ClusterMetadata.OwnedForUser(cluster, NameOf(cluster.Metadata.Name!, user), user),
        Type = "Opaque",
        Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
        {
            ["username"] = Encoding.UTF8.GetBytes(user),
            [Credentials.ClientPasswordKey] = Encoding.UTF8.GetBytes(password),
        },
    };
}
