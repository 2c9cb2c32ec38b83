using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Checks that the cluster bus links for a handover's election are connected. A vote travels on the voter's own link to
/// the candidate. After the candidate starts, that link may still be connecting, for two minutes if it went through a
/// Service to the former pod. The master would then pause its clients for five seconds, and the handover would fail.
/// </summary>
/// <param name="Candidate">The replica to promote.</param>
/// <param name="Master">Its master, whose links to the candidate are always needed.</param>
/// <param name="Voters">The masters that would vote for the candidate, including its own.</param>
/// <param name="Quorum">The number of votes that the candidate needs.</param>
public sealed record ElectionLinks(
    MemberReference Candidate,
    MemberReference Master,
    IReadOnlyList<MemberReference> Voters,
    int Quorum)
{
    /// <summary>Returns why the election would fail now; null if it can succeed.</summary>
    public async Task<string?> FindObstacleAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(
            Voters.Prepend(Candidate).Select(server => ReadPendingAsync(server, context, cancellationToken)));
        if (answers[0] is not { } pendingAtCandidate)
        {
            return $"{Candidate} does not answer";
        }

        var unconnected = Voters
            .Where((voter, index) =>
                answers[index + 1]?.Contains(Candidate.Id) != false || pendingAtCandidate.Contains(voter.Id))
            .ToList();
        return unconnected.Contains(Master) || Voters.Count - unconnected.Count < Quorum
            ? $"the cluster bus between {Candidate} and {string.Join(", ", unconnected.Take(3))} is not connected yet"
            : null;
    }

    /// <summary>Returns the server's peers whose bus links are still connecting; null if it is unresponsive.</summary>
    static async Task<IReadOnlyList<NodeId>?> ReadPendingAsync(
        MemberReference server, StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var (query, to) = (ClusterCommands.PendingLinks, server.Server);
            var replies = (await context.ExecuteAsync(to, _ => null, [query], cancellationToken)).Replies;

            // If a server rejects the query for its bus links, assume they are up, or it would block handovers.
            return replies is not [var links] ? null : links.IsError ? [] : query.Read(links);
        }
        catch (RedisException)
        {
            return null;
        }
    }
}
