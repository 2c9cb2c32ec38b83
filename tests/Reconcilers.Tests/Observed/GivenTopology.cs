using System.Globalization;
using System.Text;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>What servers say of themselves and of each other: the truth, unless one of them believes something else.</summary>
sealed class GivenTopology(IReadOnlyList<GivenServer> servers)
{
    /// <summary>Where the operator found keys of slots that are open, contested or unclaimed.</summary>
    public SlotKeys Keys
    {
        get
        {
            var held = new SortedDictionary<NodeId, SlotSet>();
            foreach (var server in servers.Where(server => server is { Follows: null, KeysIn: not null }))
            {
                held[server.Id] = server.KeysIn!;
            }

            return held.Count == 0 ? SlotKeys.None : new SlotKeys(SlotSet.Full, held);
        }
    }

    /// <summary>CLUSTER NODES of a server.</summary>
    public ClusterNodesTable NodesOf(GivenServer witness)
    {
        var nodes = new List<ClusterNode>();
        foreach (var server in servers)
        {
            var node = Truth(server);
            var believed = server == witness
                ? node with
                {
                    Flags = node.Flags | ClusterNodeFlags.Myself,
                    Importing = [.. server.Importing.Select(open => new OpenSlot(open.Slot, IdOf(open.Peer)))],
                    Migrating = [.. server.Migrating.Select(open => new OpenSlot(open.Slot, IdOf(open.Peer)))],
                }
                : witness.Believes.TryGetValue(server.Pod, out var belief) ? belief(node) : node;
            if (believed is not null)
            {
                nodes.Add(believed);
            }
        }

        return new ClusterNodesTable([.. nodes, .. witness.AlsoKnows]);
    }

    /// <summary>CLUSTER INFO of a server.</summary>
    public ClusterInfo ClusterInfoOf(GivenServer server) => ClusterInfo.Parse(string.Create(CultureInfo.InvariantCulture, $"""
        cluster_state:{(server.IsOk ? "ok" : "fail")}
        cluster_size:{servers.Count(other => other is { Follows: null, Slots.IsEmpty: false })}
        cluster_current_epoch:{server.CurrentEpoch ?? servers.Max(other => other.Epoch)}
        cluster_my_epoch:{server.Epoch}
        {(server.VoteRequests > 0 ? $"cluster_stats_messages_auth-req_sent:{server.VoteRequests}" : "")}
        {(server.VoteRequests is null ? "" : "cluster_stats_messages_sent:100")}
        """));

    /// <summary>INFO of a server.</summary>
    public RedisInfo InfoOf(GivenServer server)
    {
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["redis_version"] = "7.0.15",
            ["config_file"] = $"{RedisConfig.RunDirectory}/{GivenObjects.ClusterUid}/{GivenObjects.UidOf(server)}/redis.conf",
            ["uptime_in_seconds"] = "3600",
            ["role"] = server.Follows is null ? "master" : "slave",
            ["master_repl_offset"] = "1000",
            ["used_memory"] = "1000000",
        };
        if (server.Keys > 0)
        {
            fields["db0"] = string.Create(CultureInfo.InvariantCulture, $"keys={server.Keys},expires=0,avg_ttl=0");
        }

        if (server.Follows is { } master)
        {
            fields["master_host"] = Find(master)?.Address ?? "";
            fields["master_link_status"] = Find(master) is { Exists: true, WhyNoAnswer: null } ? "up" : "down";
            fields["master_sync_in_progress"] = "0";
            fields["slave_repl_offset"] = "1000";
            if (fields["master_link_status"] == "down")
            {
                fields["master_link_down_since_seconds"] = "1";
            }
        }

        var replicas = servers.Where(other => other is { Exists: true, WhyNoAnswer: null } && other.Follows == server.Pod).ToList();
        fields["connected_slaves"] = replicas.Count.ToString(CultureInfo.InvariantCulture);
        for (var index = 0; index < replicas.Count; index++)
        {
            fields[string.Create(CultureInfo.InvariantCulture, $"slave{index}")] = $"ip={replicas[index].Address},port=6379,state=online,offset=1000,lag=0";
        }

        foreach (var (name, value) in server.Info)
        {
            fields[name] = value;
        }

        return RedisInfo.Parse(fields.Aggregate(new StringBuilder(), (text, field) => text.Append(field.Key).Append(':').Append(field.Value).Append("\r\n")).ToString());
    }

    ClusterNode Truth(GivenServer server) => new()
    {
        Id = server.Id,
        Ip = server.Address,
        Port = ClusterPorts.Data,
        BusPort = ClusterPorts.Bus(GivenObjects.Key),
        Hostname = server.HasHostname ? ClusterNames.StableHost(GivenObjects.Key, server.Pod) : "",
        Flags = server.Flags | (server.Follows is null ? ClusterNodeFlags.Master : ClusterNodeFlags.Replica) | (server.HasFailed ? ClusterNodeFlags.Failed : 0),
        MasterId = server.Follows is { } master ? IdOf(master) : null,
        ConfigEpoch = server.Epoch,
        IsLinkUp = server is { Exists: true, WhyNoAnswer: null },
        Slots = server.Slots,
    };

    GivenServer? Find(string pod) => servers.FirstOrDefault(server => server.Pod == pod);

    NodeId IdOf(string pod) => Find(pod)?.Id ?? NodeId.Parse(pod);
}
