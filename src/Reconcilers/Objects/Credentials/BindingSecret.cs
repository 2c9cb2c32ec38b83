namespace Slotwise.Reconcilers.Objects;

/// <summary>The Secret with an application's connection settings, in the Service Binding format.</summary>
public static class BindingSecret
{
    /// <summary>Whether a Secret is a binding Secret of the cluster. A copy under another name is not.</summary>
    public static bool IsBindingSecret(V1ObjectMeta secret, string cluster) =>
        secret.Name == ClusterNames.BindingSecret(
            cluster, secret.Labels?.GetValueOrDefault(RedisClusterLabels.User) ?? AclUser.Default);

    /// <summary>Builds the Secret. It always has every key, so that a pod that references one can start.</summary>
    /// <param name="password">The user's password; empty for none.</param>
    /// <param name="roots">The CA certificates of the servers; null without TLS.</param>
    public static V1Secret Build(RedisCluster cluster, byte[] password, string? roots, string user = AclUser.Default)
    {
        var (ns, name) = NamespacedName.Of(cluster);
        var host = $"{ClusterNames.ClientService(name)}.{ns}.svc";
        var (scheme, port) = roots is null ? ("redis", ClusterPorts.Data) : ("rediss", ClusterPorts.Tls);
        var login = password.Length == 0 ? "" : $"{user}:{Escape(password)}@";
        var secret = ClusterNames.BindingSecret(name, user);
        return new V1Secret
        {
            Metadata = user == AclUser.Default
                ? ClusterMetadata.Owned(cluster, secret)
                : ClusterMetadata.OwnedForUser(cluster, secret, user),
            Type = "servicebinding.io/redis",
            Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
            {
                ["type"] = Bytes("redis"),
                ["provider"] = Bytes("slotwise"),
                ["host"] = Bytes(host),
                ["port"] = Bytes($"{port}"),
                ["username"] = Bytes(user),
                [Credentials.ClientPasswordKey] = password,
                ["uri"] = Bytes($"{scheme}://{login}{host}:{port}"),
                ["ssl"] = Bytes(roots is null ? "false" : "true"),
                [ServerCertificate.AuthoritiesKey] = Bytes(roots ?? ""),
            },
        };
    }

    /// <summary>Percent-encodes a password byte by byte, as it need not be valid UTF-8.</summary>
    static string Escape(byte[] password) => string.Concat(password.Select(octet =>
        char.IsAscii((char)octet) ? Uri.EscapeDataString($"{(char)octet}") : Uri.HexEscape((char)octet)));

    static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
