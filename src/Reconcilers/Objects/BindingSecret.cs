namespace Slotwise.Reconcilers.Objects;

/// <summary>The Secret that connects an application, in the keys of the Service Binding specification.</summary>
public static class BindingSecret
{
    /// <summary>Whether a Secret is one of the cluster's. A copy under another name is not.</summary>
    public static bool IsOne(V1ObjectMeta secret, string cluster) => secret.Name == ClusterNames.BindingSecret(
        cluster, secret.Labels?.GetValueOrDefault(RedisClusterLabels.User) ?? AclUser.Default);

    /// <summary>Every key is always there, so a pod that names one starts whatever is switched off.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="password">The password of the user; empty for none.</param>
    /// <param name="roots">The roots of the servers' certificates; null without TLS.</param>
    /// <param name="user">The user as whom the application logs in.</param>
    public static V1Secret Build(RedisCluster cluster, byte[] password, string? roots, string user = AclUser.Default)
    {
        var (ns, name) = NamespacedName.Of(cluster);
        var host = $"{ClusterNames.ClientService(name)}.{ns}.svc";
        var (scheme, port) = roots is null ? ("redis", ClusterPorts.Data) : ("rediss", ClusterPorts.Tls);
        var login = password.Length == 0 ? "" : $"{user}:{Escape(password)}@";
        var metadata = ClusterMetadata.Owned(cluster, ClusterNames.BindingSecret(name, user));
        var labels = new SortedDictionary<string, string>(metadata.Labels!.ToDictionary(), StringComparer.Ordinal)
        {
            [RedisClusterLabels.User] = user,
        };
        return new V1Secret
        {
            Metadata = user == AclUser.Default ? metadata : metadata with { Labels = labels },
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

    /// <summary>Byte by byte, as a password need not be UTF-8.</summary>
    static string Escape(byte[] password) => string.Concat(password.Select(octet =>
        char.IsAscii((char)octet) ? Uri.EscapeDataString($"{(char)octet}") : Uri.HexEscape((char)octet)));

    static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
