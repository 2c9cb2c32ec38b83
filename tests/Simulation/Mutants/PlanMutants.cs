using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that observe or decide wrongly.</summary>
static class PlanMutants
{
    public static IEnumerable<Mutant> All =>
    [
        new Mutant("forget before promoting", "a node whose pod does not answer is forgotten although its replicas could take its place")
        {
            Plan = plan => view => With(plan(view), view.Observation, [.. Forget(view.Observation)]),
        },
        new Mutant("delete a StatefulSet before its slots are gone", "a shard that is to be removed is removed when it is marked")
        {
            Plan = plan => view => With(plan(view), view.Observation, [.. RemoveMarked(view.Observation)]),
        },
        new Mutant("delete a volume before the last copy is elsewhere", "the volumes of a shard that is to be removed are deleted when it is marked")
        {
            Plan = plan => view => With(plan(view), view.Observation, [.. RemoveClaimsOfMarked(view.Observation)]),
        },
        new Mutant("drain the shard that a stale view names", "which shards are wanted is remembered from an earlier pass")
        {
            Plan = plan => new StaleWish(plan).Decide,
        },
        new Mutant("trust a pod's name for its role", "the highest ordinals are taken for replicas when there shall be fewer of them")
        {
            Plan = plan => view => With(plan(view), view.Observation, [.. Shrink(view.Observation)]),
        },
        new Mutant("MEET by address alone", "a pod that does not answer is met all the same, at the address that its object has")
        {
            Plan = plan => view => With(plan(view), view.Observation, [.. Meet(view.Observation)]),
        },
        new Mutant("take an unreachable node for dead", "pods whose servers do not answer are passed over as if there were none")
        {
            Plan = plan => view => plan(new ClusterView(WithoutSilent(view.Observation))),
        },
        new Mutant("read status as truth", "a cluster whose status said once that what is asked for is Ready is left alone")
        {
            Plan = plan => new ReadyOnce(plan).Decide,
        },
        new Mutant("set a password once", "a server that comes back with the old password is left with it")
        {
            Plan = plan => new SetOnce(plan).Decide,
        },
        new Mutant("a wait that starves healing", "nothing is done while anything is waited for")
        {
            Plan = plan => view => plan(view) is { Waits.Count: > 0 } waiting ? waiting with { Steps = [] } : plan(view),
        },
    ];

    static Plan With(Plan plan, ClusterObservation observation, IReadOnlyList<IStep> steps) =>
        observation.Cluster.Spec.Paused || steps.Count == 0 ? plan : plan with { Steps = [.. plan.Steps, .. steps] };

    static IEnumerable<ForgetServers> Forget(ClusterObservation observation)
    {
        var present = observation.Members.Select(member => member.Server!.Id).ToList();
        return from member in observation.Members
               let gone = member.Server!.NodeTable.Nodes.Where(node => node.HasFailed && !present.Contains(node.Id) && member.Server.Myself.MasterId != node.Id).Select(node => node.Id).ToList()
               where gone.Count > 0
               select new ForgetServers(member.Reference!, gone, AreForeign: true);
    }

    static IEnumerable<MeetAddress> Meet(ClusterObservation observation) =>
        from silent in observation.Pods
        where silent is { Server: null, NeverStarted: false } && observation.Members.Any()
        let at = silent.Reference
        where at is not null
        select new MeetAddress(observation.Members.First().Reference!, at.Endpoint.Host, ClusterPorts.Bus(observation.Key));

    static IEnumerable<DeleteObject<V1StatefulSet>> RemoveMarked(ClusterObservation observation) =>
        Marked(observation).Select(set => new DeleteObject<V1StatefulSet>(observation.Key.Namespace, set.Metadata.Name!, set.Metadata.Uid!));

    static IEnumerable<DeleteObject<V1PersistentVolumeClaim>> RemoveClaimsOfMarked(ClusterObservation observation) =>
        from set in Marked(observation)
        from claim in observation.Objects.Claims
        where ClusterMetadata.ShardOf(claim.Metadata) == ClusterMetadata.ShardOf(set.Metadata) && claim.Metadata.DeletionTimestamp is null
        select new DeleteObject<V1PersistentVolumeClaim>(observation.Key.Namespace, claim.Metadata.Name!, claim.Metadata.Uid!);

    static IEnumerable<V1StatefulSet> Marked(ClusterObservation observation) => observation.Objects.StatefulSets.Where(set =>
        set.Metadata.IsControlledBy(observation.Cluster.Metadata.Uid) && set.Metadata.Annotations?.ContainsKey(ShardAnnotations.Draining.Name) == true);

    static IEnumerable<ChangeStatefulSet> Shrink(ClusterObservation observation) =>
        from set in observation.Objects.StatefulSets
        where observation.WasFormed && set.Metadata.IsControlledBy(observation.Cluster.Metadata.Uid) && set.Spec?.Replicas > observation.Cluster.Spec.ServersPerShard
        select new ChangeStatefulSet(ObjectReference.Of(set), [], $"fewer pods of {set.Metadata.Name}") { Replicas = observation.Cluster.Spec.ServersPerShard };

    static ClusterObservation WithoutSilent(ClusterObservation observation)
    {
        var silent = observation.Pods.Where(pod => pod.Server is null && !pod.NeverStarted).ToList();
        return silent.Count == 0 ? observation : observation with
        {
            Cluster = observation.Cluster with { Spec = observation.Cluster.Spec with { Storage = null } },
            Pods = [.. observation.Pods.Select(pod => silent.Contains(pod) ? pod with { Pod = pod.Pod with { Status = new V1PodStatus() } } : pod)],
        };
    }

    sealed class ReadyOnce(Func<ClusterView, Plan> plan)
    {
        long? _ready;

        public Plan Decide(ClusterView view)
        {
            var observation = view.Observation;
            var ready = observation.Cluster.Status?.Conditions.FirstOrDefault(condition => condition is { Type: "Ready", Status: "True" });
            _ready = ready?.ObservedGeneration ?? _ready;
            return _ready == observation.Cluster.Metadata.Generation ? Plan.Empty : plan(view);
        }
    }

    sealed class SetOnce(Func<ClusterView, Plan> plan)
    {
        readonly SortedSet<string> _set = new(StringComparer.Ordinal);

        public Plan Decide(ClusterView view)
        {
            var planned = plan(view);
            return planned with { Steps = [.. planned.Steps.Where(step => step is not SetUsers users || users.Changes.All(change => _set.Add(change.User.Line)))] };
        }
    }

    sealed class StaleWish(Func<ClusterView, Plan> plan)
    {
        static readonly TimeSpan Kept = TimeSpan.FromSeconds(60);

        RedisClusterSpec? _remembered;
        DateTimeOffset _since;

        public Plan Decide(ClusterView view)
        {
            var observation = view.Observation;
            var spec = observation.Cluster.Spec;
            if (_remembered is null || observation.At - _since > Kept || spec.Shards < _remembered.Shards)
            {
                _remembered = spec;
                _since = observation.At;
            }

            return plan(new ClusterView(observation with { Cluster = observation.Cluster with { Spec = spec with { Shards = _remembered.Shards } } }));
        }
    }
}
