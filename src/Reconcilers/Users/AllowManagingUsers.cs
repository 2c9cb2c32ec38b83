using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Lets the operator manage the users of a server that was started before the operator could do that. The operator's
/// own user may not change users there, but the user default may do everything: no release could set its password.
/// </summary>
/// <param name="Server">The server.</param>
/// <param name="Operator">The operator's user with the rights that it needs now.</param>
public sealed record AllowManagingUsers(ServerReference Server, AclUser Operator) : IRepair
{
    /// <summary>None, so that a refusal in every pass keeps no other step from the server.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("allow-managing-users", Server.Pod);

    public string Description => $"let the operator manage the users of {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var (session, reason) = await context.OpenAsClientAsync(Server, cancellationToken);
            if (session is null)
            {
                return StepOutcome.Skipped(reason);
            }

            await using (session)
            {
                var set = ServerCommands.AclSetUser(Operator.Name, Operator.Words);
                var replies = await session.ExecuteAsync([set], StepContext.AnswerTimeout, cancellationToken);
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
        [this.Configures("spec.auth, spec.users, spec.metrics or spec.access")];
}
