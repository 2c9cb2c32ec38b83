using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

/// <summary>A server in a pod of 512 MiB as INFO shows it, which obeys the guard. All amounts are in MiB.</summary>
sealed class PlayedServer(string pod)
{
    public const int Limit = 512;
    public const int Configured = 384;

    readonly SortedDictionary<string, string> _settings = new() { ["activedefrag"] = "no" };

    public MemoryTracker Track { get; } = new(pod) { Limit = (long)Limit << 20, MaxMemory = (long)Configured << 20 };

    public bool IsMaster { get; set; } = pod == "master";

    public double Written { get; set; }

    public int Reads { get; set; }

    /// <summary>False for newer builds that cannot defragment.</summary>
    public bool ReportsFragmentation { get; set; } = true;

    public string Process { get; set; } = "first";

    /// <summary>The line of INFO that names the product and its version.</summary>
    public string Version { get; set; } = "redis_version:8.8.0";

    /// <summary>The hashes that have fields with a TTL.</summary>
    public int HashesWithTtls { get; set; }

    public bool IsLinkUp { get; set; } = true;

    /// <summary>The published messages that wait for other servers.</summary>
    public double Bus { get; set; }

    public double BusLimit => long.Parse(_settings["cluster-link-sendbuf-limit"]) >> 20;

    public string Policy { get; set; } = "allkeys-lru";

    public bool CanDefragment { get; set; } = true;

    public double MaxMemory { get; set; } = Configured;

    public double Keys { get; set; } = Configured;

    public double Fragmentation { get; set; }

    public double FreePages { get; set; }

    public double Scripts { get; set; }

    public int Sockets { get; set; }

    /// <summary>The stalled peers, as the pod reports them.</summary>
    public string Peers { set => _settings["ignore-warnings"] = value; }

    public int Connections { get; set; } = 1;

    /// <summary>What the server counts for its clients.</summary>
    public double Clients { get; set; }

    /// <summary>The part of that which was never written to, and so is not resident.</summary>
    public double Untouched { get; set; }

    public double ReplicaBuffer { get; set; }

    public bool IsDefragmenting => _settings["activedefrag"] == "yes";

    public double? ClientLimit =>
        _settings.TryGetValue("maxmemory-clients", out var bytes) ? long.Parse(bytes) >> 20 : null;

    public IReadOnlyDictionary<string, string> Settings => _settings;

    double Used => Keys + Clients + ReplicaBuffer + Bus;

    double Active => Used + Fragmentation;

    public double Resident => (Active * 25 / 24) + FreePages + Scripts + 7 - Untouched;

    public void Answer(TimeSpan now)
    {
        _settings["proc-title-template"] = $"{{title}} {{listen-addr}}sockets-{Sockets}. {{server-mode}}";
        var info = RedisInfo.Parse(FormattableString.Invariant($"""
            run_id:{Process}
            role:{(IsMaster ? "master" : "slave")}
            {Version}
            master_link_status:{(IsLinkUp ? "up" : "down")}
            total_net_input_bytes:{Bytes(Written)}
            keyspace_hits:{Reads}
            db0:keys=100,expires={(Policy == "volatile-lru" ? 5 : 100)},avg_ttl=0,subexpiry={HashesWithTtls}
            connected_clients:{Connections}
            maxmemory:{Bytes(MaxMemory)}
            maxmemory_policy:{Policy}
            used_memory:{Bytes(Used)}
            used_memory_startup:0
            used_memory_rss:{Bytes(Resident)}
            used_memory_lua:{Bytes(Scripts)}
            allocator_active:{Bytes(Active)}
            allocator_allocated:{Bytes(Used)}
            allocator_frag_bytes:{Bytes(ReportsFragmentation ? Fragmentation : 0)}
            allocator_rss_bytes:{Bytes((Active / 24) + FreePages)}
            mem_fragmentation_bytes:{Bytes(Resident - Used)}
            mem_clients_normal:{Bytes(Clients)}
            mem_cluster_links:{Bytes(Bus)}
            mem_clients_slaves:{Bytes(ReplicaBuffer)}
            mem_total_replication_buffers:{Bytes(ReplicaBuffer)}
            mem_not_counted_for_evict:{Bytes(ReplicaBuffer)}
            """));
        Track.Add(now, info, settings: new SortedDictionary<string, string>(_settings));
    }

    public void Obey(RedisCommand command)
    {
        var words = Enumerable.Range(0, command.Arguments.Length).Select(command.ArgumentText).ToArray();
        (FreePages, Scripts, ReplicaBuffer) = (
            words[0] == "MEMORY" ? 0 : FreePages,
            words[0] == "SCRIPT" ? 0 : Scripts,
            words[0] == "CLIENT" ? 0 : ReplicaBuffer);
        if (words[0] != "CONFIG" || (!CanDefragment && words.Contains("activedefrag")))
        {
            return;
        }

        foreach (var pair in words[2..].Chunk(2))
        {
            _settings[pair[0]] = pair[1];
            MaxMemory = pair[0] == "maxmemory" ? long.Parse(pair[1]) / 1048576.0 : MaxMemory;
        }
    }

    static long Bytes(double mebibytes) => (long)(mebibytes * 1048576);
}
