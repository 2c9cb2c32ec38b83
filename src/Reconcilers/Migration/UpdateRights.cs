using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Migration;

/// <summary>
/// Gives the operator's own ACL users their current permissions on the server of an old pod. Handovers, the memory
/// guard and slot moves need them until that pod is replaced.
/// </summary>
/// <param name="RunId">The server's process. The next one may start from an ACL file that is still the old one.</param>
public sealed record UpdateRights(ServerReference Server, ObjectReference Pod, string RunId) : IStep
{
    /// <summary>The run ID of the server process that has the current permissions.</summary>
    public static readonly Annotation<string> DoneFor =
        new("slotwise.dev/rights-updated", StoredOn.Pod, Lasts.WithObject, Codecs.Text);

    /// <summary>None, so that a refusal in every reconcile blocks no other step.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("update-rights", Server.Pod);

    public string Description => $"give the operator's users their current permissions on {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] commands =
        [
            .. from user in Credentials.SystemUsers(context.CredentialsSecret)
               select ServerCommands.AclSetUser(user.Name, user.SetUserArguments),
        ];
        var answer = await context.ExecuteAsync(Server, _ => null, commands, cancellationToken);
        try
        {
            if (answer.Replies is [{ ErrorCode: "NOPERM" }, ..])
            {
                answer = await SendAsClientAsync(commands, context, cancellationToken);
            }

            if (answer.Replies is not { } replies)
            {
                return StepOutcome.Skipped(answer.Reason);
            }

            foreach (var reply in replies)
            {
                reply.ThrowIfError();
            }
        }
        catch (RedisServerException e)
        {
            return StepOutcome.Refused(
                $"could not {Description} ({e.Message}). Its replacement will have them: if the rolling update does "
                + "not proceed, resolve what the status says of it",
                "OldRights");
        }

        await Pod.AnnotateAsync<V1Pod>(context.Kubernetes, DoneFor.To(RunId), cancellationToken);
        return StepOutcome.Done("RightsChanged", $"the operator's users have their current permissions on {Server}");
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Annotate<V1Pod>(Pod.Name, DoneFor.To(RunId));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];

    /// <summary>In format 1, only the user <c>default</c> may change users, and it has no password.</summary>
    async Task<Answer> SendAsClientAsync(RedisCommand[] commands, StepContext context, CancellationToken token)
    {
        var opened = await context.OpenAsClientAsync(Server, token);
        await using var session = opened.Session;
        return session is null
            ? opened.Reason
            : new Answer(await session.ExecuteAsync(commands, StepContext.ReplyTimeout, token));
    }
}
