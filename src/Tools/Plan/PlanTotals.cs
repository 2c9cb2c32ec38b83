using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

sealed record PlanTotals(int Objects, int PodsAdded, int PodsReplaced, int PodsRemoved, int Handovers, MoveSize Moved)
{
    public static PlanTotals Of(Forecast forecast)
    {
        return new PlanTotals(
            forecast.Actions.Select(action => action.Target).OfType<string>().Distinct().Count(),
            Pods(ActionKind.Create) + Pods(ActionKind.AddPods),
            Pods(ActionKind.ReplacePod),
            Pods(ActionKind.RemovePods),
            forecast.Actions.Count(action => action.Kind == ActionKind.Handover),
            MoveSize.Sum(forecast.Actions.Select(action => action.Move?.Size ?? default)));

        int Pods(ActionKind kind) => forecast.Actions.Where(action => action.Kind == kind).Sum(action => action.Pods.Count);
    }
}
