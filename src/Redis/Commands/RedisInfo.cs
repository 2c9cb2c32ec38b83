using System.Buffers.Text;

namespace Slotwise.Redis;

/// <summary>The reply to INFO. If a field is missing, its property is null, empty, zero or false.</summary>
public sealed class RedisInfo
{
    static ReadOnlySpan<byte> Keys => ":keys="u8;

    readonly InfoFields _fields;

    RedisInfo(ReadOnlyMemory<byte> text) => _fields = new InfoFields(text);

    /// <summary>On Valkey, the version of Redis that it is compatible with.</summary>
    public string RedisVersion => this["redis_version"] ?? "";

    /// <summary>Null on Redis.</summary>
    public string? ValkeyVersion => this["valkey_version"];

    /// <summary>Valkey 7.2 identifies itself only by <c>server_name</c>.</summary>
    public bool IsValkey => ValkeyVersion is not null || _fields.Has("server_name", "valkey"u8);

    /// <summary>A random ID that changes at every restart.</summary>
    public string RunId => this["run_id"] ?? "";

    public string ConfigFile => this["config_file"] ?? "";

    /// <summary>The uptime in whole seconds of the server's clock, so it can be off by one second.</summary>
    public TimeSpan Uptime => TimeSpan.FromSeconds(Number("uptime_in_seconds"));

    /// <summary>An upper bound for how long the server has run, as INFO reports uptime only in whole seconds.</summary>
    public TimeSpan MaxProcessAge =>
        Uptime + (_fields.FindNumber("server_time_usec") is { } now
            ? TimeSpan.FromMicroseconds(now % 1_000_000)
            : TimeSpan.FromSeconds(1));

    /// <summary>The server's clock in Unix milliseconds; null if the server does not report it.</summary>
    public long? ClockMilliseconds => _fields.FindNumber("server_time_usec") / 1000;

    /// <summary>The frequency of the server's timer. The server may raise it when it has many clients.</summary>
    public long? Hz => _fields.FindNumber("hz");

    /// <summary>How many keys BLESS protects from eviction; null before Redis 8.12, or without INFO stats.</summary>
    public long? BlessedKeys => _fields.FindNumber("blessed_keys");

    public bool IsLoading => _fields.IsSet("loading");

    public bool IsMaster => _fields.Has("role", "master"u8);

    public bool IsReplica => _fields.Has("role", "slave"u8);

    /// <summary>Null on a master.</summary>
    public string? MasterHost => this["master_host"];

    public long? MasterPort => _fields.FindNumber("master_port");

    public bool IsMasterLinkUp => _fields.Has("master_link_status", "up"u8);

    /// <summary>In whole seconds; null if the link is up or has never been up since startup.</summary>
    public TimeSpan? MasterLinkDownFor => _fields.FindNumber("master_link_down_since_seconds") is { } seconds and >= 0 ? TimeSpan.FromSeconds(seconds) : null;

    /// <summary>
    /// The time since the replica last received data from its master. The link can appear up meanwhile, for example
    /// after the master's node lost power.
    /// </summary>
    public TimeSpan? TimeSinceMasterIo =>
        MasterLinkDownFor
        ?? (_fields.FindNumber("master_last_io_seconds_ago") is { } seconds and >= 0
            ? TimeSpan.FromSeconds(seconds)
            : null);

    /// <summary>Whether a full sync is in progress.</summary>
    public bool IsMasterSyncInProgress => _fields.IsSet("master_sync_in_progress");

    /// <summary>The ID of the replication stream. A server that starts as a master generates a new one.</summary>
    public string? ReplicationId => this["master_replid"];

    /// <summary>The replication ID from before the server was promoted.</summary>
    public string? FormerReplicationId => this["master_replid2"];

    /// <summary>The first offset that does not belong to the former replication ID.</summary>
    public long FormerReplicationEnd => Number("second_repl_offset");

    /// <summary>Bytes of the replication stream that the replica has applied.</summary>
    public long ReplicaOffset => Number("slave_repl_offset");

    /// <summary>The last offset of the replication stream, as far as this server knows it.</summary>
    public long MasterOffset => Number("master_repl_offset");

    /// <summary>The connections that count towards maxclients, apart from those of replicas.</summary>
    public long Connections => Number("connected_clients") + Number("cluster_connections");

    public long MaxClients => Number("maxclients");

    /// <summary>Bytes that count towards maxmemory-clients.</summary>
    public long ClientMemory => Number("mem_clients_normal");

    /// <summary>The current size of the replication backlog in bytes.</summary>
    public long BacklogMemory => Number("mem_replication_backlog");

    public int ConnectedReplicas => (int)Number("connected_slaves");

    /// <summary>The replicas that count for min-replicas-to-write; null if that setting is off.</summary>
    public long? GoodReplicas => _fields.FindNumber("min_slaves_good_slaves");

    /// <summary>The number of connected replicas that are backups or followers. These announce no port.</summary>
    public int StreamReaders => Replicas.Count(replica => replica.Port == 0);

    public IReadOnlyList<ReplicaInfo> Replicas => field ??=
        [.. Enumerable.Range(0, ConnectedReplicas).Select(i => this[string.Create(CultureInfo.InvariantCulture, $"slave{i}")]).OfType<string>().Select(ReplicaInfo.Parse)];

    /// <summary>In bytes.</summary>
    public long UsedMemory => Number("used_memory");

    /// <summary>The bytes used by keys, without buffers and server overhead.</summary>
    public long DatasetMemory => Number("used_memory_dataset");

    /// <summary>The bytes used by keys and their hash table entries, which is what a migration moves.</summary>
    public long KeyMemory => _fields.FindNumber("used_memory_startup") is { } empty
        ? Math.Max(0, UsedMemory - empty - ClientMemory - Number("mem_total_replication_buffers")
            - Number("mem_cluster_links") - Number("mem_aof_buffer"))
        : DatasetMemory;

    public long ResidentMemory => Math.Max(UsedMemory, Number("used_memory_rss"));

    /// <summary>The fraction of keys that the maxmemory-policy may evict, from 0 to 1.</summary>
    public double EvictableFraction => this["maxmemory_policy"]?.Split('-')[0] switch
    {
        "allkeys" => 1,
        "volatile" when this["db0"]?.Split('=', ',') is [_, _, "expires", var expiring, ..] =>
            ParseDouble(expiring) / Math.Max(1, KeyCount),
        _ => 0,
    };

    /// <summary>Requires the INFO section stats.</summary>
    public long EvictedKeys => Number("evicted_keys");

    /// <summary>How long the main thread has worked since an earlier sample of the same process.</summary>
    /// <remarks>
    /// With io-threads, Valkey's CPU time includes the time in which that thread spins. Valkey 9.1 also reports its
    /// active time, which excludes spinning, but includes waiting for a CPU. Both are upper bounds, so the smaller one
    /// counts. CONFIG RESETSTAT resets only the active time.
    /// </remarks>
    public double CpuSecondsSince(RedisInfo earlier)
    {
        var cpu = Math.Max(0, Increase("used_cpu_sys_main_thread") + Increase("used_cpu_user_main_thread"));
        var active = Increase("used_active_time_main_thread");
        return active > 0 ? Math.Min(cpu, active) : cpu;

        double Increase(string name) => ParseDouble(this[name]) - ParseDouble(earlier[name]);
    }

    /// <summary>The number of loaded function libraries (Redis 7.0).</summary>
    public int FunctionLibraries => (int)Number("number_of_libraries");

    /// <summary>The names of the loaded modules. Requires the INFO section modules.</summary>
    public IEnumerable<string> Modules =>
        from line in Encoding.UTF8.GetString(_fields.Text).Split('\n')
        where line.StartsWith("module:name=", StringComparison.Ordinal)
        select line.Split('=', ',')[1];

    /// <summary>How long the last fork blocked the server.</summary>
    public TimeSpan LatestFork => TimeSpan.FromMicroseconds(Number("latest_fork_usec"));

    /// <summary>Whether any forked child process is running.</summary>
    public bool HasFork => IsSaving || IsRewritingAof || IsForkingForSlots || _fields.IsSet("module_fork_in_progress");

    /// <summary>Whether a fork writes an RDB to a file, replica, backup, follower or Redis slot migration.</summary>
    public bool IsSaving => _fields.IsSet("rdb_bgsave_in_progress");

    public bool IsRewritingAof => _fields.IsSet("aof_rewrite_in_progress");

    /// <summary>Only Valkey reports a slot migration's fork separately.</summary>
    public bool IsForkingForSlots => _fields.IsSet("slot_migration_fork_in_progress");

    /// <summary>The copy-on-write bytes of the running fork. The value may be seconds old.</summary>
    public long CopyOnWriteMemory => Number("current_cow_size");

    /// <summary>The fraction of keys that the running fork has written, from 0 to 1.</summary>
    public double ForkProgress => ParseDouble(this["current_fork_perc"]) / 100;

    /// <summary>The number of Redis Search or Valkey Search indexes. Requires the INFO section modules.</summary>
    public long SearchIndexes => Number("search_number_of_indexes");

    /// <summary>In bytes; 0 is no limit.</summary>
    public long MaxMemory => Number("maxmemory");

    public bool IsAofEnabled => _fields.IsSet("aof_enabled");

    /// <summary>
    /// Whether the append-only file may be stale. The server rewrites it in the background after AOF is enabled and
    /// after each full sync. If that fails, the next attempt may come an hour later.
    /// </summary>
    public bool IsAofBehind => _fields.IsSet("aof_rewrite_in_progress") || _fields.IsSet("aof_rewrite_scheduled");

    public bool IsAofWriteOk => this["aof_last_write_status"] is null or "ok";

    public bool IsAofRewriteOk => this["aof_last_bgrewrite_status"] is null or "ok";

    /// <summary>How many rewrites have begun.</summary>
    public long AofRewrites => Number("aof_rewrites");

    /// <summary>The total size of all append-only files in bytes.</summary>
    public long AofSize => Number("aof_current_size");

    /// <summary>The size of the append-only file right after its last rewrite that succeeded.</summary>
    public long AofBaseSize => Number("aof_base_size");

    /// <summary>The number of commands rejected because of disk write errors. Requires errorstats.</summary>
    public long DiskErrorRejections =>
        this["errorstat_MISCONF"]?.Split('=', ',') is [_, var text, ..] && long.TryParse(text, out var count)
            ? count
            : 0;

    /// <summary>The key count of each non-empty database.</summary>
    public IReadOnlyDictionary<int, long> KeysByDatabase
    {
        get
        {
            var keys = new SortedDictionary<int, long>();
            var text = _fields.Text;
            foreach (var range in text.Split((byte)'\n'))
            {
                // db0:keys=3,expires=0,avg_ttl=0
                var line = text[range];
                if (line.StartsWith("db"u8)
                    && Utf8Parser.TryParse(line[2..], out int database, out var digits)
                    && line[(2 + digits)..] is var rest
                    && rest.StartsWith(Keys)
                    && Utf8Parser.TryParse(rest[Keys.Length..], out long number, out _))
                {
                    keys[database] = number;
                }
            }

            return keys;
        }
    }

    public long KeyCount => KeysByDatabase.Values.Sum();

    /// <summary>The names in the section commandstats, such as <c>get</c> and <c>client|list</c>.</summary>
    public IEnumerable<string> Commands =>
        from line in Encoding.UTF8.GetString(_fields.Text).Split('\n')
        where line.StartsWith("cmdstat_", StringComparison.Ordinal)
        select line.Split(':')[0]["cmdstat_".Length..];

    /// <summary>Reads one number from a compound field such as <c>db0:keys=3,expires=0</c>.</summary>
    public long Number(string field, string part) =>
        this[field]?.Split('=', ',') is { } words
        && long.TryParse(words.SkipWhile(word => word != part).ElementAtOrDefault(1), out var number) ? number : 0;

    public string? this[string field] => _fields.Find(field);

    /// <summary>Reads an integer field; 0 if the field is missing.</summary>
    public long Number(string field) => _fields.FindNumber(field) ?? 0;

    public static RedisInfo Parse(string text) => new(Encoding.UTF8.GetBytes(text));

    internal static RedisInfo Read(RespValue reply) => new(Replies.Bytes(reply));

    static double ParseDouble(string? text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}

/// <summary>A connected replica. State is online or a stage of the full sync; Offset is in bytes.</summary>
public sealed record ReplicaInfo(string Ip, int Port, string State, long Offset, long LagSeconds)
{
    // ip=10.0.0.7,port=6379,state=online,offset=1316,lag=0
    internal static ReplicaInfo Parse(string value)
    {
        var fields = value.Split(',').Select(field => field.Split('=', 2)).Where(field => field.Length == 2).ToList();
        return new ReplicaInfo(Text("ip"), (int)Number("port"), Text("state"), Number("offset"), Number("lag"));

        string Text(string name) => fields.Find(field => field[0] == name)?[1] ?? "";

        long Number(string name) => long.TryParse(Text(name), out var number) ? number : 0;
    }
}
