using System.Runtime.CompilerServices;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that write to the API server wrongly.</summary>
static class KubernetesMutants
{
    public static IEnumerable<Mutant> All =>
    [
        new Mutant("remember a decision only in the process", "failovers that were asked for are noted in the process and not on the StatefulSet")
        {
            Kubernetes = api => new ForgetfulApi(api, Memory.Of),
            Plan = plan => view => plan(new ClusterView(Remember(view.Observation), view.Cache)),

            // The candidate gets no votes, and the operator restarts while the request still holds.
            Case = ScenarioText.Read(
                """
                seed 1
                cluster 3 shards 2 replicas memory redis:7.0 15000ms
                clients 2 keys 900ms
                at 30 cut-link 0r > 1m 40s
                at 30 cut-link 0r > 2m 40s
                at 30.1 delete-pod 0m force
                at 32 crash-operator 0.5s
                """),
        },
        new Mutant("a second FAILOVER too soon", "failovers that were asked for are noted nowhere")
        {
            Kubernetes = api => new ForgetfulApi(api, () => new SortedDictionary<string, string>(StringComparer.Ordinal)),
        },
    ];

    static ClusterObservation Remember(ClusterObservation observation) => observation with
    {
        Objects = observation.Objects with { StatefulSets = [.. observation.Objects.StatefulSets.Select(set => Memory.Of().TryGetValue(set.Metadata.Name!, out var note) ? With(set, note) : set)] },
    };

    static V1StatefulSet With(V1StatefulSet set, string note) => set with
    {
        Metadata = set.Metadata with
        {
            Annotations = new SortedDictionary<string, string>((set.Metadata.Annotations ?? new SortedDictionary<string, string>()).ToDictionary(), StringComparer.Ordinal) { [FailoverHistory.Annotation.Name] = note },
        },
    };

    /// <summary>What each process remembers: it is gone with it.</summary>
    static class Memory
    {
        static readonly ConditionalWeakTable<SynchronizationContext, SortedDictionary<string, string>> Notes = [];

        public static SortedDictionary<string, string> Of() => Notes.GetValue(SynchronizationContext.Current!, _ => new SortedDictionary<string, string>(StringComparer.Ordinal));
    }
}
