using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds the Exposed condition: whether external clients reach every pod. It does not affect Ready.</summary>
static class ExposedCondition
{
    /// <summary>Builds the Exposed condition: whether external clients reach every pod through the gateway.</summary>
    /// <param name="before">The condition as it was last reported.</param>
    public static IEnumerable<Condition> Build(
        ClusterView view, IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes, V1Condition? before)
    {
        if (!view.Spec.IsExposed || InvalidSpec.Of(view).Count > 0)
        {
            return [];
        }

        // Keep the Exposed condition's last value while the external addresses are probed again, after an operator
        // restart or a pod's move to a new node.
        Condition? former = before is { Reason: "Exposed" or "Unconfirmed" or "WrongPod" or "HostnameNotResolved" }
            && before.ObservedGeneration == view.Observation.Cluster.Metadata.Generation
                ? new Condition(Exposed, before.Status == "True", before.Reason, before.Message ?? "")
                : null;
        return [FindProblem(view, outcomes) ?? FindPending(view, former) ?? BuildFromChecks(view)];
    }

    static Condition? FindProblem(ClusterView view, IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes)
    {
        var found = ExposureProblems.Find(view);
        List<(string Reason, string Message)> problems =
        [
            .. from tried in outcomes
               where tried.Outcome.Result == StepResult.Refused
               where tried.Step is ApplyExternalService or ApplyObject<V1Deployment> or ApplyObject<V1Secret>
               select (tried.Outcome.Event!, tried.Outcome.Message),
            .. found.Refusals.Select(refusal => (refusal.Reason, refusal.Message)),
            .. found.Waits.Where(wait => wait.Reason != "Publishing").Select(wait => (wait.Reason, wait.Message)),
            .. AddressWarnings.Find(view),
        ];
        return problems.GroupBy(problem => problem.Reason, problem => problem.Message).FirstOrDefault() is { } first
            ? new Condition(Exposed, false, first.Key, Join(first))
            : null;
    }

    static Condition? FindPending(ClusterView view, Condition? former)
    {
        var seen = view.Observation;
        var entries = Routes.Of(view).Select(route => route.Entry).ToList();
        if (!seen.Gateway.IsRead)
        {
            var message = $"the operator has not read Deployment {ClusterNames.Gateway(seen.Key.Name)} yet; "
                + "if that lasts, give it the roles of its release";
            return former ?? new(Exposed, false, "GatewayStarting", message);
        }

        var isPublished = seen.Published?.Reachable.SequenceEqual(entries) == true;
        if (!isPublished && view.Spec.Paused)
        {
            return new(Exposed, false, "Publishing", "addresses have changed, and spec.paused keeps them from clients");
        }

        if (!isPublished
            || seen.Gateway.Checks.Any(check => check is { Result: not RouteResult.Confirmed, IsPersistent: false }))
        {
            return former ?? new(Exposed, false, "Publishing", "the addresses are being published and checked");
        }

        return ExposureProblems.Find(view).Waits is [var late, ..]
            ? new(Exposed, false, "Publishing", late.Message)
            : null;
    }

    static Condition BuildFromChecks(ClusterView view)
    {
        var (published, gateway, routes) = (view.Observation.Published!, view.Observation.Gateway, Routes.Of(view));
        var warning = ExposureProtection.IsMissing(view.Spec)
            ? "; spec.auth is not enabled, so whoever reaches an address may do everything"
            : "";
        var unresponsive = routes.Where(route =>
            gateway.CheckOf(published.ProbeFor(route.Entry))?.Result == RouteResult.NoReply);
        return unresponsive.ToList() is [var first, ..] all
            ? new(
                Exposed,
                true,
                "Unconfirmed",
                $"every pod has an address, but the operator gets no answer at {all.Count} of {routes.Count}, such as "
                + $"{published.ProbeFor(first.Entry).Address} for {first.Target}: "
                + "unless source ranges or a firewall keep pods out, "
                + $"check Service {first.ServiceName}{warning}")
            : new(Exposed, true, "Exposed", $"every pod has an address that leads to it{warning}");
    }
}
