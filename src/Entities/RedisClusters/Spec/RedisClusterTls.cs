namespace Slotwise.Entities;

/// <summary>Encryption between servers and with clients.</summary>
public sealed record RedisClusterTls
{
    /// <summary>
    /// A Secret of type kubernetes.io/tls with tls.crt, tls.key and ca.crt; its renewal is taken up live. The
    /// certificate has the names *.NAME-nodes.NAMESPACE.svc and NAME.NAMESPACE.svc, and may be used by servers and by
    /// clients, as the servers are both to each other.
    /// </summary>
    [StringLength(253, MinimumLength = 1)]
    public string? SecretName { get; init; }

    /// <summary>Instead of secretName: an issuer of cert-manager. The operator creates the Certificate NAME-tls with the names of all pods and Services.</summary>
    public CertManagerIssuer? CertManager { get; init; }

    /// <summary>
    /// CA certificates that are trusted beside those of ca.crt. Name them where the issuer leaves ca.crt out, or puts
    /// only an intermediate there, as with an offline root.
    /// </summary>
    public RootsReference? CaSecret { get; init; }

    /// <summary>Whether clients must use TLS, or may also connect in the clear, as while they are moved over. A change replaces the pods.</summary>
    public TlsMode Mode { get; init; }

    /// <summary>Whether clients must present a certificate, may do so, or are not asked for one.</summary>
    public ClientCertificates ClientCertificates { get; init; }
}

/// <summary>Names an issuer of cert-manager.</summary>
public sealed record CertManagerIssuer
{
    /// <summary>The issuer's name.</summary>
    [StringLength(253, MinimumLength = 1)]
    public required string Name { get; init; }

    /// <summary>Issuer, which is one of the namespace, ClusterIssuer, or the kind of an external issuer.</summary>
    [StringLength(63, MinimumLength = 1)]
    public string Kind { get; init => field = value ?? field; } = "Issuer";

    /// <summary>The API group of an external issuer, such as awspca.cert-manager.io.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string? Group { get; init; }
}

/// <summary>Names CA certificates, as PEM, in a Secret of the same namespace.</summary>
public sealed record RootsReference
{
    /// <summary>The Secret's name.</summary>
    [StringLength(253, MinimumLength = 1)]
    public required string Name { get; init; }

    /// <summary>The key in the Secret's data.</summary>
    [StringLength(253, MinimumLength = 1)]
    public string Key { get; init => field = value ?? field; } = "ca.crt";
}

/// <summary>Whether connections in the clear are accepted.</summary>
public enum TlsMode
{
    Required,
    Optional,
}

/// <summary>Whether clients are asked for a certificate.</summary>
public enum ClientCertificates
{
    None,
    Optional,
    Required,
}
