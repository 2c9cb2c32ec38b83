namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(ApiVersion = "v1", Kind = "ServiceAccount", PluralName = "serviceaccounts")]
public sealed record V1ServiceAccount : KubernetesObject<V1ServiceAccount>, IKubernetesObject<V1ServiceAccount>
{
    public static JsonTypeInfo<V1ServiceAccount> JsonTypeInfo => KubernetesJson.Default.V1ServiceAccount;
}
