using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.Addresses;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Storage;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Forecasting;

/// <summary>What steps on Kubernetes objects leave behind when they succeed.</summary>
static class ObjectEffects
{
    /// <summary>Stands for a password that the operator would generate.</summary>
    const string Generated = "generated";

    /// <returns>False for a step of another sort.</returns>
    public static bool TryApply(ProjectedCluster cluster, IStep step)
    {
        var objects = cluster.Objects;
        Action? effect = step switch
        {
            ApplyObject<V1Service> apply => () => ApplyService(objects, apply.Desired),
            ApplyObject<V1ConfigMap> apply => () => objects.Apply(apply.Desired),
            ApplyObject<V1NetworkPolicy> apply => () => objects.Apply(apply.Desired),
            ApplyObject<V1PodDisruptionBudget> apply => () => objects.Apply(apply.Desired),
            ApplyObject<V1StatefulSet> apply => () => objects.Apply(apply.Desired),
            ApplyObject<V1Certificate> apply => () => AwaitCertificate(cluster, apply.Desired.Metadata.Name!),
            ApplyObject<V1Secret> apply => () => objects.Apply(apply.Desired),
            ApplyObject<V1Deployment> => () => cluster.Seen = cluster.Seen with { Gateway = GatewayObservation.Unread },
            ApplyPodService apply => () => ApplyWithAddress(objects, apply.Desired),
            ApplyExternalService apply => () => ApplyExternal(objects, apply.Desired),
            RemoveGateway remove => () => Remove(objects, remove),
            DeleteObject<V1Service> delete => () => objects.Delete<V1Service>(delete.Name),
            ApplyBinding apply => () => objects.Apply(apply.Desired),
            ApplyCredentials apply => () => ApplySecrets(cluster, apply),
            ChangeTemplate change => () => objects.Apply(change.Desired),
            ReplaceStatefulSet replace => () => objects.Apply(replace.Successor),
            ChangeStatefulSet change => () => Change(objects, change),
            RetirePods retire => () => Change(objects, retire.Change),
            ChangeDirectiveNotes change => () => NoteDirectives(objects, change.Map, change.Notes),
            DeleteObject<V1StatefulSet> delete => () => objects.Delete<V1StatefulSet>(delete.Name),
            DeleteObject<V1PodDisruptionBudget> delete => () => objects.Delete<V1PodDisruptionBudget>(delete.Name),
            DeleteObject<V1PersistentVolumeClaim> delete => () => objects.Delete<V1PersistentVolumeClaim>(delete.Name),
            GrowClaims grow => () => Grow(cluster, grow),
            ChangeOwners<V1PersistentVolumeClaim> change => () => objects.Change<V1PersistentVolumeClaim>(
                change.Observed.Name!,
                claim => claim with { Metadata = claim.Metadata with { OwnerReferences = change.Owners } }),
            TakeOverObject<V1Secret> take => () => TakeOver(objects, take),
            TakeOverObject<V1ConfigMap> take => () => TakeOver(objects, take),
            TakeOverObject<V1StatefulSet> take => () => TakeOver(objects, take),
            TakeOverObject<V1Service> take => () => TakeOver(objects, take),
            TakeOverObject<V1NetworkPolicy> take => () => TakeOver(objects, take),
            TakeOverObject<V1PodDisruptionBudget> take => () => TakeOver(objects, take),
            ChangeOwners<V1Pod> change => () => ChangeOwners(cluster.Find(change.Observed.Name!), change.Owners),
            _ => null,
        };
        effect?.Invoke();
        return effect is not null;
    }

    public static void NoteDirectives(ProjectedObjects objects, ObjectReference map, DirectiveNotes notes) =>
        objects.Note<V1ConfigMap>(map.Name, [new(ClusterMetadata.DirectivesAnnotation, notes.ToString())]);

    static void TakeOver<T>(ProjectedObjects objects, TakeOverObject<T> step)
        where T : KubernetesObject<T>, IKubernetesObject<T> => objects.Change<T>(
            step.Observed.Name!,
            live => live with { Metadata = live.Metadata with { OwnerReferences = [step.Owner] } });

    /// <summary>It keeps its addresses, which a Certificate names.</summary>
    static void ApplyService(ProjectedObjects objects, V1Service desired)
    {
        var name = desired.Metadata.Name!;
        var addresses = objects.Find<V1Service>(name)?.Spec?.ClusterIPs;
        objects.Apply(desired);
        objects.Change<V1Service>(name, live => live with { Spec = live.Spec! with { ClusterIPs = addresses } });
    }

    /// <summary>The Service keeps its address, or gets one of the range for documentation.</summary>
    static void ApplyWithAddress(ProjectedObjects objects, V1Service desired)
    {
        var name = desired.Metadata.Name!;
        var address = objects.Find<V1Service>(name)?.Spec?.ClusterIP
            ?? $"2001:db8::{string.Join(':', name.Split('-')[^3..^1])}";
        objects.Apply(desired);
        objects.Change<V1Service>(name, live => live with { Spec = live.Spec! with { ClusterIP = address } });
    }

    /// <summary>It keeps its addresses, or gets some that no other Service has.</summary>
    static void ApplyExternal(ProjectedObjects objects, V1Service desired)
    {
        var (name, port) = (desired.Metadata.Name!, desired.Spec!.Ports![0]);
        var before = objects.Find<V1Service>(name);
        var nodePort = port.NodePort ?? before?.Spec?.Ports?[0].NodePort ?? (int?)port.TargetPort?.Number;
        var status = new V1ServiceStatus(new([new(Hostname: Routes.BalancerOf(before) ?? name)]));
        objects.Apply(desired);
        objects.Change<V1Service>(name, live =>
            live with { Spec = live.Spec! with { Ports = [port with { NodePort = nodePort }] }, Status = status });
    }

    static void Remove(ProjectedObjects objects, RemoveGateway step)
    {
        objects.Delete<V1PodDisruptionBudget>(step.Name);
        objects.Delete<V1Secret>(step.Name);
    }

    /// <summary>What cert-manager makes of it is unknown, like an object that was not read yet.</summary>
    static void AwaitCertificate(ProjectedCluster cluster, string name)
    {
        var secrets = cluster.Seen.NamedSecrets.Where(secret => secret.Key != name || secret.Value is not null);
        cluster.Seen = cluster.Seen with
        {
            Certificates = new SortedDictionary<string, V1Certificate?>(StringComparer.Ordinal),
            NamedSecrets = new SortedDictionary<string, V1Secret?>(secrets.ToDictionary(), StringComparer.Ordinal),
        };
    }

    static void ApplySecrets(ProjectedCluster cluster, ApplyCredentials step)
    {
        var live = cluster.Objects.Find<V1Secret>(ClusterNames.CredentialsSecret(cluster.Seen.Key.Name));
        if (step.NeedsClientPassword)
        {
            cluster.Objects.Apply(Credentials.BuildAuthSecret(step.Cluster, Generated));
        }

        var clients = step.NeedsClientPassword ? step.Clients.WithFirstPassword(Generated) : step.Clients;
        cluster.Objects.Apply(step.Build(live, clients, () => Generated));
    }

    static void Change(ProjectedObjects objects, ChangeStatefulSet change)
    {
        objects.Note<V1StatefulSet>(change.Set.Name, change.Notes);
        objects.Change<V1StatefulSet>(change.Set.Name, set =>
            set with { Spec = set.Spec! with { Replicas = change.Replicas ?? set.Spec.Replicas } });
    }

    static void ChangeOwners(ProjectedNode? node, IReadOnlyList<V1OwnerReference> owners) =>
        node?.Pod = node.Pod with { Metadata = node.Pod.Metadata with { OwnerReferences = owners } };

    static void Grow(ProjectedCluster cluster, GrowClaims grow)
    {
        var size = VolumeClaims.StorageRequest(grow.Size);
        foreach (var grown in grow.Claims)
        {
            cluster.Objects.Change<V1PersistentVolumeClaim>(grown.Name, claim => claim with
            {
                Spec = claim.Spec! with { Resources = new V1ResourceRequirements { Requests = size } },
                Status = claim.Status! with { Capacity = size },
            });
        }

        foreach (var node in cluster.Nodes)
        {
            node.Volume = default(VolumeLevel);
        }
    }
}
