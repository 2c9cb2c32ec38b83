using Slotwise.Data.History.Sampling;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

static class Samples
{
    /// <param name="slots">As CLUSTER NODES has them, with A, B and C for the ids.</param>
    public static ServerSample Master(string slots, int index)
    {
        var line = $"{"ABC"[index]} 127.0.0.1:1@2 myself,master - 0 0 1 connected {slots}\n";
        var text = "ABC".Aggregate(line, (all, id) => all.Replace($"{id}", new(char.ToLowerInvariant(id), 40)));
        var node = ClusterNodesTable.Parse(text).Myself!;
        var info = RedisInfo.Parse("redis_version:8.8.0\nrepl_backlog_active:1\n");
        return new(new($"node-{index}", default, null, null), node, info) { IsActiveMaster = true };
    }
}
