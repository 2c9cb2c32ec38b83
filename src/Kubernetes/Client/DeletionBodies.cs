using System.Text;

namespace Slotwise.Kubernetes.Client;

/// <summary>Writes the bodies of deletions and evictions with the library's models.</summary>
static class DeletionBodies
{
    public static byte[] ForDelete(DeleteOptions options) => Serialize(ToModel(options));

    public static byte[] ForEviction(string ns, string pod, DeleteOptions options) =>
        Serialize(new k8s.Models.V1Eviction
        {
            ApiVersion = "policy/v1",
            Kind = "Eviction",
            Metadata = new() { Name = pod, NamespaceProperty = ns },
            DeleteOptions = ToModel(options),
        });

    static k8s.Models.V1DeleteOptions ToModel(DeleteOptions options) => new()
    {
        ApiVersion = "v1",
        Kind = "DeleteOptions",
        Preconditions = options is { PreconditionUid: null, PreconditionResourceVersion: null }
            ? null
            : new() { Uid = options.PreconditionUid, ResourceVersion = options.PreconditionResourceVersion },
        GracePeriodSeconds = options.GracePeriodSeconds,
        PropagationPolicy = options.PropagationPolicy,
    };

    static byte[] Serialize(object model) => Encoding.UTF8.GetBytes(k8s.KubernetesJson.Serialize(model));
}
