using Slotwise.Redis;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Runs;

/// <summary>Switch-overs to this cluster and away from it.</summary>
public sealed partial class RunWorld
{
    internal PlayedSource Source => field ??= new(Simulator);

    /// <summary>A follower closes only a source that is whole.</summary>
    public void HandOver()
    {
        foreach (var server in FindBroken() is null ? Servers : [])
        {
            server.Config.Set([(ReadOnlyMarker.Directive, $"{ReadOnlyMarker.FirstToken + 2}")]);
            server.Replication.CountReplicas();
        }
    }

    string? FindUnfinishedFollowing()
    {
        var reason = ConditionOf("Following")?.Reason;
        if (Outcome.IsRefused)
        {
            // The user cannot help a follower that the operator has locked out.
            var isSilent = ConditionOf("Stalled")?.Reason == "FollowerSilent" && FindBroken() is null;
            return isSilent ? "the follower does not report" : null;
        }

        var isPromoted = reason is "Promoted" or "PromotedByForce";
        return Cluster?.Spec.Follow switch
        {
            null when AllPods.Any(pod => pod.Containers is [{ Running: PlayedFollower }]) => "the follower still runs",
            null => null,
            { Promote: null } when reason == "Streaming" => null,
            _ when !isPromoted => $"Following says {reason}",
            _ => Servers.Where(server => server.View.Keys.TryGet(FollowKeys.Report, out _))
                .Select(server => $"{server.Name} still has the follower's report")
                .FirstOrDefault(),
        };
    }
}
