using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// Builds the Meshed condition, which names a service mesh that intercepts the servers' traffic. It is only
/// informational: a cluster may work in a mesh, and then stays Ready.
/// </summary>
public static class MeshedCondition
{
    public static IEnumerable<Condition> Build(ClusterView view)
    {
        var found = Find(view).Select(mesh => $"{mesh.Problem}; {mesh.Remedy}").ToList();
        return found.Count == 0 ? [] : [new(Meshed, true, "Intercepted", string.Join("; ", found))];
    }

    /// <summary>
    /// Returns a problem and remedy for each service mesh that intercepts the pods' traffic. There are two while a
    /// namespace changes meshes.
    /// </summary>
    public static IEnumerable<(string Problem, string Remedy)> Find(ClusterView view) =>
        from pod in view.Observation.Pods
        let mesh = ServiceMesh.Of(view.Observation.Cluster, pod.Pod)
        where mesh is not null
        orderby pod.Shard, pod.Ordinal
        group pod.Name by mesh into pods
        let more = pods.Count() > 1 ? $" and {pods.Count() - 1} more" : ""
        select (
            $"the service mesh {pods.Key.Name} takes over the traffic of {pods.First()}{more}, "
                + "which can keep servers from each other and from the operator, and break handovers",
            pods.Key.Remedy(view.Observation.Cluster));
}
