using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <summary>What the API server adds to new objects and refuses of what is written.</summary>
static class Rules
{
    /// <summary>What of a RedisCluster its definition cannot look into, or has no rule for: the operator alone finds it.</summary>
    static readonly string[] UnseenFields = ["spec.podTemplate", "spec.resources"];

    static readonly string[] UnseenFaults = [.. RedisClusterRules.All.Where(rule => rule.Cel is null).Select(rule => rule.Message)];

    public static IKubernetesObject Complete(IKubernetesObject obj) => obj switch
    {
        V1Pod { Status: null } pod => pod with { Status = new V1PodStatus { Phase = "Pending" } },
        V1PersistentVolumeClaim { Status: null } claim => claim with { Status = new V1PersistentVolumeClaimStatus { Phase = "Pending" } },
        V1StatefulSet { Status: null } set => set with { Status = new V1StatefulSetStatus() },
        _ => obj,
    };

    /// <param name="kind">Of the object.</param>
    /// <param name="before">Null for a new one.</param>
    /// <param name="after">What it shall be.</param>
    /// <exception cref="KubernetesApiException">403 or 422.</exception>
    public static void Check(ObjectKind kind, IKubernetesObject? before, IKubernetesObject after)
    {
        var fault = (before, after) switch
        {
            (_, RedisCluster cluster) => FaultOf(before as RedisCluster, cluster),
            (_, V1StatefulSet set) => FaultOf(before as V1StatefulSet, set),
            (V1PersistentVolumeClaim old, V1PersistentVolumeClaim claim) => FaultOf(old, claim),
            _ => null,
        };
        if (fault is { } found)
        {
            throw Refusal.Invalid(kind, after.Metadata.Name, found.Field, found.Why);
        }
    }

    static (string Field, string Why)? FaultOf(RedisCluster? before, RedisCluster after)
    {
        RedisClusterValidation.TryValidate(after, out var errors);
        var hasVolumes = before is { Spec.Storage: not null, Status: null or { VolumeSize: not null } };
        RedisClusterValidation.TryValidateChange(after.Spec, hasVolumes, out var changes);
        return errors.Concat(changes).FirstOrDefault(IsSeen) is { } fault ? (fault.Field, fault.Remedy) : null;
    }

    static bool IsSeen(FieldError error) => !UnseenFields.Any(field => error.Field.StartsWith(field, StringComparison.Ordinal)) && !UnseenFaults.Contains(error.Remedy);

    static (string Field, string Why)? FaultOf(V1StatefulSet? before, V1StatefulSet after) =>
        !Labels.Match(after.Spec!.Selector, after.Spec.Template.Metadata?.Labels) ? ("spec.template.metadata.labels", "`selector` does not match template `labels`")
        : before is not null && !JsonNode.DeepEquals(FixedOf(before), FixedOf(after))
            ? ("spec", "updates to fields other than 'replicas', 'template', 'updateStrategy', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden")
        : null;

    static JsonObject FixedOf(V1StatefulSet set)
    {
        var spec = ObjectKind.Of<V1StatefulSet>().Write(set)["spec"]!.AsObject();
        foreach (var name in (string[])["replicas", "template", "updateStrategy", "persistentVolumeClaimRetentionPolicy", "minReadySeconds"])
        {
            spec.Remove(name);
        }

        // The API server fills it in again, whoever leaves it out.
        foreach (var claim in spec["volumeClaimTemplates"]?.AsArray() ?? [])
        {
            claim!.AsObject().Remove("status");
        }

        return spec;
    }

    static (string Field, string Why)? FaultOf(V1PersistentVolumeClaim before, V1PersistentVolumeClaim after)
    {
        var (had, wants) = (SizeOf(before), SizeOf(after));
        return had != wants && before.Status?.Phase != "Bound" ? throw Refusal.Forbidden("Only bound persistent volume claims can be expanded")
            : wants < had ? ("spec.resources.requests.storage", "field can not be less than status.capacity")
            : before.Spec! with { Resources = after.Spec!.Resources, AccessModes = after.Spec.AccessModes } != after.Spec ? ("spec", "is immutable after creation except resources.requests for bound claims")
            : null;
    }

    static Quantity SizeOf(V1PersistentVolumeClaim claim) => claim.Spec!.Resources!.Requests!["storage"];
}
