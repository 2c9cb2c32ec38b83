namespace Slotwise.Kubernetes.Models;

/// <summary>Asks cert-manager to keep a valid certificate in a Secret.</summary>
[KubernetesEntity(Group = "cert-manager.io", ApiVersion = "v1", Kind = "Certificate", PluralName = "certificates")]
public sealed record V1Certificate : KubernetesObject<V1Certificate>, IKubernetesObject<V1Certificate>
{
    public static JsonTypeInfo<V1Certificate> JsonTypeInfo => KubernetesJson.Default.V1Certificate;

    public V1CertificateSpec? Spec { get; init; }

    public V1CertificateStatus? Status { get; init; }
}

public sealed record V1CertificateSpec(
    string? SecretName,
    V1IssuerReference? IssuerRef,
    string? CommonName,
    IReadOnlyList<string>? DnsNames,
    IReadOnlyList<string>? IpAddresses,
    IReadOnlyList<string>? Usages,
    string? Duration,
    string? RenewBefore);

public sealed record V1IssuerReference(string? Name, string? Kind, string? Group);

public sealed record V1CertificateStatus(IReadOnlyList<V1Condition>? Conditions);
