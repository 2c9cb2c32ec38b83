using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that PodDisruptionBudgets do not block drains or the operator's updates.</summary>
static class BudgetCheck
{
    const string Name = "budgets";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var view = exam.View;
        foreach (var budget in exam.Budgets)
        {
            var pods = view.Observation.Pods.Where(pod => Selects(budget, pod)).ToList();
            var (name, isOurs) = (budget.Metadata.Name, view.IsOurs(budget));
            var shared = pods.FindAll(pod => exam.Budgets.Any(other => other != budget && Selects(other, pod)));
            var narrow = $"kubectl delete pdb {name} {exam.Scope}, or narrow its selector";
            if (!isOurs && shared.Count > 0)
            {
                yield return new(
                    Urgency.Warning,
                    Name,
                    $"budget {name} selects pods that have another budget ({Names(shared.Select(pod => pod.Name))}): "
                    + "Kubernetes evicts no such pod, so drains and rolling updates hang",
                    $"{narrow}: the operator keeps a budget for each shard with replicas");
            }
            else if (pods.Count > 0 && budget.Status is { DisruptionsAllowed: 0, ExpectedPods: > 0 } status)
            {
                var isPermanent = !isOurs && status.CurrentHealthy >= status.ExpectedPods;
                yield return new(
                    isOurs && exam.IsChanging ? Urgency.Note : Urgency.Warning,
                    Name,
                    $"budget {name} allows no eviction, "
                    + $"with {status.CurrentHealthy} of {Plural.Of(status.ExpectedPods, "pod")} "
                    + "ready: a drain of "
                    + $"{Names(pods.Select(pod => pod.NodeName).Where(node => node.Length > 0))} hangs",
                    isPermanent
                        ? $"let it allow one pod to be unavailable, or {narrow}"
                        : "get all its pods ready before you drain; do not delete the budget, which protects the rest");
            }
        }
    }

    static bool Selects(V1PodDisruptionBudget budget, PodObservation pod) =>
        LabelSelectors.Selects(budget.Spec?.Selector, pod.Pod.Metadata.Labels);
}
