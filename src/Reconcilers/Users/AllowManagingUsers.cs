using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Grants the operator the permission to manage ACL users, on a server started by a release that lacked it. The step
/// connects as the user <c>default</c>, which has all permissions there, as no such release could set its password.
/// </summary>
/// <param name="Operator">The operator's ACL user, with the permissions that it needs now.</param>
public sealed record AllowManagingUsers(ServerReference Server, AclUser Operator) : IRepair
{
    /// <summary>
    /// The servers that this step needs exclusively: none, so that a refusal in every reconcile blocks no other step.
    /// </summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("allow-managing-users", Server.Pod);

    public string Description => $"let the operator manage the users of {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var opened = await context.OpenAsClientAsync(Server, cancellationToken);
            if (opened.Session is not { } session)
            {
                return StepOutcome.Skipped(opened.Reason);
            }

            await using (session)
            {
                var set = ServerCommands.AclSetUser(Operator.Name, Operator.SetUserArguments);
                var replies = await session.ExecuteAsync([set], StepContext.ReplyTimeout, cancellationToken);
                replies[0].ThrowIfError();
                return StepOutcome.Done("RightsChanged", $"the operator may manage the users of {Server} now");
            }
        }
        catch (RedisServerException e)
        {
            return StepOutcome.Refused(
                $"{Server} was started by an earlier release and does not let the operator manage users "
                + $"({e.Message}): replace the pods with the annotation {RedisClusterAnnotations.Restart}",
                "OldRights");
        }
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("spec.auth, spec.users, spec.metrics or spec.access")];
}
