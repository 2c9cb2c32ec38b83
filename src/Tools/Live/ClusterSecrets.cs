using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Live;

/// <summary>How a client gets into a cluster, as far as the user may read its Secrets.</summary>
/// <param name="kubernetes">The API server.</param>
/// <param name="resource">The cluster.</param>
/// <param name="tls">How to encrypt; null to read that from the Secrets.</param>
sealed class ClusterSecrets(KubernetesClient kubernetes, RedisCluster resource, RedisTls? tls)
{
    readonly NamespacedName _name = NamespacedName.Of(resource);

    /// <summary>Where the password of clients is; null where they need none.</summary>
    public SecretKeyReference? Password => resource.Spec.Auth is { Enabled: true } auth
        ? auth.PasswordSecret ?? new SecretKeyReference { Name = ClusterNames.AuthSecret(_name.Name), Key = Credentials.ClientPasswordKey }
        : null;

    /// <summary>The operator's own Secret.</summary>
    public Task<V1Secret?> TryReadCredentialsAsync(CancellationToken cancellationToken) =>
        TryReadAsync<V1Secret>(ClusterNames.CredentialsSecret(_name.Name), cancellationToken);

    public async Task<RedisCredentials?> TryReadLoginAsync(CancellationToken cancellationToken) =>
        Password is { } source
        && Credentials.Read(await TryReadAsync<V1Secret>(source.Name, cancellationToken), source.Key)?.TrimEnd('\r', '\n') is { Length: > 0 } password
            ? new RedisCredentials(AclUser.Default, password)
            : null;

    /// <exception cref="UserErrorException">The cluster has TLS, and its roots are not to be had.</exception>
    public async Task<ServerDoors> GetDoorsAsync(CancellationToken cancellationToken) =>
        await FindDoorsAsync(await TryReadCredentialsAsync(cancellationToken), cancellationToken)
        ?? throw new UserErrorException(
            $"{_name.Name} has TLS, and key ca.crt of Secret {ClusterNames.TlsSecret(resource)} cannot be read: "
            + "give the CA certificates with --ca-file FILE");

    /// <summary>Null for a cluster with TLS whose roots are not to be had: no password goes to it in the clear.</summary>
    public async Task<ServerDoors?> FindDoorsAsync(V1Secret? credentials, CancellationToken cancellationToken)
    {
        if (tls is not null)
        {
            // Servers keep their certificates for a while after spec.tls is removed.
            return resource.Spec.Tls is not null || TlsFiles.Of(credentials).Ids.Any()
                ? new ServerDoors(_name, [tls])
                : throw new UserErrorException($"--ca-file: {_name.Name} has no TLS (spec.tls is not set): leave the option out");
        }

        if (TlsFiles.Of(credentials).Ids.Any())
        {
            return ServerDoors.Of(_name, await TryReadAsync<V1ConfigMap>(ClusterNames.ConfigMap(_name.Name), cancellationToken), credentials, DateTimeOffset.UtcNow);
        }

        if (credentials is not null || ClusterNames.TlsSecret(resource) is not { } name)
        {
            return ServerDoors.Plain;
        }

        var moreRoots = resource.Spec.Tls!.CaSecret is { } roots
            ? Credentials.Read(await TryReadAsync<V1Secret>(roots.Name, cancellationToken), roots.Key)
            : null;
        return await TryReadAsync<V1Secret>(name, cancellationToken) is { } secret
            && ServerCertificate.Read(secret, [], out _, moreRoots) is { } read
            ? new ServerDoors(_name, [new RedisTls(read.Authorities) { Certificate = new ClientCertificate(read.Certificate, read.Key) }])
            : null;
    }

    /// <summary>Null for whoever may not read it.</summary>
    async Task<T?> TryReadAsync<T>(string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        try
        {
            return await kubernetes.GetAsync<T>(_name.Namespace, name, cancellationToken);
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.IsNotFound)
        {
            return null;
        }
    }
}
