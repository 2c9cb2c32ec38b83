using System.Globalization;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <content>
/// Admission of new pods and claims, in the order of an API server: defaults, the LimitRange, policies, quotas. Only
/// then is a name found to be taken. StatefulSets are not judged. Of resources, only memory and storage are known.
/// </content>
sealed partial class Store
{
    const string Memory = "memory";

    /// <summary>The LimitRange: the least memory of a container, and the limit of a container that names none.</summary>
    public (Quantity? Min, Quantity? Default) MemoryRange { get; set; }

    /// <summary>Pod Security or a webhook: its refusal of a pod; null for none.</summary>
    public Func<V1Pod, KubernetesApiException?>? PodPolicy { get; set; }

    /// <summary>Whether clients have the right to create pods and claims, without which they get no dry run.</summary>
    public bool AllowsDryRuns { get; set; } = true;

    /// <exception cref="KubernetesApiException">403 or what the policy says; 409: it is admitted, and exists.</exception>
    public T DryRunCreate<T>(JsonObject json)
        where T : class, IKubernetesObject<T>
    {
        var kind = ObjectKind.Of<T>();
        var plural = kind.Names.Plural;
        var obj = AllowsDryRuns
            ? kind.Read(json)
            : throw Refusal.Forbidden($"{plural} is forbidden: User \"slotwise\" cannot create resource \"{plural}\"");
        var made = Admit(kind.With(obj, obj.Metadata with { Name = obj.Metadata.Name ?? "generated" }));
        return Find(kind, NamespacedName.Of(made)) is null ? (T)made : throw Refusal.AlreadyExists(kind, made.Metadata.Name!);
    }

    IKubernetesObject Admit(IKubernetesObject obj)
    {
        if (obj is V1Pod { Spec: not null } given)
        {
            var pod =
                given with { Spec = given.Spec with { Containers = [.. given.Spec.Containers.Select(WithDefaults)] } };
            if (pod.Spec.Containers.FirstOrDefault(container => MemoryOf(container.Resources?.Requests) < MemoryRange.Min?.Amount) is { } small)
            {
                throw Forbid(pod, $"minimum memory usage per Container is {MemoryRange.Min}, but request is {MemoryOf(small.Resources?.Requests)}");
            }

            obj = PodPolicy?.Invoke(pod) is { } refusal ? throw refusal : pod;
        }

        foreach (var quota in obj is V1Pod or V1PersistentVolumeClaim ? List<V1ResourceQuota>(obj.Metadata.NamespaceProperty) : [])
        {
            var (hard, used) = (quota.Status!.Hard!, quota.Status.Used!);
            var exceeded = hard.Keys.Where(name => UseOf(obj, name) is > 0 and var use && used[name].Amount + use > hard[name].Amount).ToList();
            if (exceeded.Count > 0)
            {
                throw Forbid(obj, $"exceeded quota: {quota.Metadata.Name}, requested: {Show(name => UseOf(obj, name))}, used: {Show(name => used[name])}, limited: {Show(name => hard[name])}");
            }

            string Show(Func<string, object> amount) => string.Join(',', exceeded.Select(name => FormattableString.Invariant($"{name}={amount(name)}")));
        }

        return obj;
    }

    V1Container WithDefaults(V1Container container)
    {
        var limits = container.Resources?.Limits
            ?? (MemoryRange.Default is { } limit ? new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { [Memory] = limit } : null);
        if (limits is null)
        {
            return container;
        }

        var requests = (container.Resources?.Requests ?? limits).UnionBy(limits, amount => amount.Key);
        return container with { Resources = new() { Limits = limits, Requests = requests.ToDictionary() } };
    }

    /// <summary>A quota with what is taken of it now. A pod counts until it is gone.</summary>
    IKubernetesObject WithUse(IKubernetesObject obj)
    {
        if (obj is not V1ResourceQuota { Status.Hard: { } hard, Metadata.NamespaceProperty: var ns } quota)
        {
            return obj;
        }

        List<IKubernetesObject> users = [.. List<V1Pod>(ns), .. List<V1PersistentVolumeClaim>(ns)];
        var used = hard.Keys.ToDictionary(name => name, name => new Quantity(users.Sum(user => UseOf(user, name)).ToString(CultureInfo.InvariantCulture)));
        return quota with { Status = new(hard, used) };
    }

    static decimal UseOf(IKubernetesObject obj, string resource) => (obj, resource) switch
    {
        (V1Pod, "pods") => 1,
        (V1Pod pod, "limits.memory") => pod.Spec!.Containers.Sum(container => MemoryOf(container.Resources?.Limits)),
        (V1Pod pod, "requests.memory") => pod.Spec!.Containers.Sum(container => MemoryOf(container.Resources?.Requests)),
        (V1PersistentVolumeClaim claim, "requests.storage") => claim.Spec!.Resources!.Requests!["storage"].Amount,
        _ => 0,
    };

    static decimal MemoryOf(IReadOnlyDictionary<string, Quantity>? amounts) => amounts?.GetValueOrDefault(Memory).Amount ?? 0;

    static KubernetesApiException Forbid(IKubernetesObject obj, string why) =>
        Refusal.Forbidden($"{ObjectKind.Of(obj).Names.Plural} \"{obj.Metadata.Name}\" is forbidden: {why}");
}
