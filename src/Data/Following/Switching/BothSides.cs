using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>The connections of one switchover attempt to every server of the source and the target.</summary>
/// <param name="Lineup">The target's masters. Feeds verify their marks against them before confirming writes.</param>
sealed record BothSides(IReadOnlyList<SourceShard> Shards, ConnectedCluster Cluster, SourceGate Gate, string Lineup)
    : IDisposable
{
    public static BothSides Connect(FollowContext context, SourceFinder source, GateName name)
    {
        var router = context.Target.Router;
        var cluster = router.Connect(context.Token);
        try
        {
            router.Refresh();
            context.ReviewMoves();
            var shards = source.Find();
            var gate = new SourceGate(shards, name, context.Ports, context.Token);
            return new BothSides(shards, cluster, gate, router.Lineup);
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
