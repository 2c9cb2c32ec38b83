using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>The connections of one switchover attempt to every server of the source and the target.</summary>
/// <param name="MastersId">The target's masters. Feeds verify their marks against them before confirming
/// writes.</param>
sealed record SwitchoverConnections(
    IReadOnlyList<SourceShard> Shards, ConnectedCluster Cluster, SourceGate Gate, string MastersId) : IDisposable
{
    public static SwitchoverConnections Connect(FollowContext context, SourceFinder source, GateClientName name)
    {
        var router = context.Target.Router;
        var cluster = router.Connect(context.Token);
        try
        {
            router.Refresh();
            context.ReviewMoves();
            var shards = source.Find();
            var gate = new SourceGate(shards, name, context.Platform, context.Token);
            return new SwitchoverConnections(shards, cluster, gate, router.MastersId);
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Gate.Dispose();
        Cluster.Dispose();
    }
}
