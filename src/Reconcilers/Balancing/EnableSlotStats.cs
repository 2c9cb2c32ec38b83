using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Balancing;

/// <summary>
/// Enables per-slot CPU statistics with CONFIG SET. In redis.conf the directive would keep older servers from starting.
/// </summary>
public sealed record EnableSlotStats(ServerReference Server) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [];

    public StepLabel Label => new("measure-slot-load", Server.Pod);

    public string Description => $"set {SlotStats.Directive} on {Server}";

    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from member in view.Members
           where view.Spec.Rebalance.Measure == RebalanceMeasure.Load
           where !member.Server.CountsSlotLoad && IsPossible(view, member)
           select new EnableSlotStats(member.Reference),
    ]);

    /// <summary>
    /// Whether the operator may enable per-slot statistics: the server supports them, and spec.config does not set
    /// them.
    /// </summary>
    public static bool IsPossible(ClusterView view, Member member) =>
        member.Server.Config.ContainsKey(SlotStats.Directive)
        && !view.Spec.Config.Keys.Contains(SlotStats.Directive, StringComparer.OrdinalIgnoreCase);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Fall back to "cpu": since Redis 8.6, "yes" includes per-slot memory statistics, which need a restart.
        return await SetAsync("yes") is { Result: not StepResult.Failed } outcome ? outcome : await SetAsync("cpu");

        async Task<StepOutcome> SetAsync(string value) => StepOutcome.Of(
            await context.ExecuteAsync(
                Server, _ => null, [ServerCommands.ConfigSet(SlotStats.Directive, value)], cancellationToken),
            $"could not {Description}",
            new(StepResult.Done, Description));
    }

    public void Project(ProjectedCluster cluster) => cluster.Configure([Server], [new(SlotStats.Directive, "yes")]);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("spec.rebalance.by is Load", $"set {SlotStats.Directive} on running servers")];
}
