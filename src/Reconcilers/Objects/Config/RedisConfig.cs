namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The part of redis.conf that all servers of a cluster share; start.sh adds what differs between pods.
/// </summary>
public static class RedisConfig
{
    public const string DataDirectory = "/data";
    public const string ConfigDirectory = "/etc/slotwise/config";
    public const string CredentialsDirectory = "/etc/slotwise/credentials";
    public const string PodDirectory = "/etc/slotwise/pod";
    public const string RunDirectory = PodPaths.Run;
    public const string EndpointType = "cluster-preferred-endpoint-type";
    public const string BusPort = "cluster-port";

    /// <summary>The directive that Valkey 8 and later report, so that clients can read from their own zone.</summary>
    public const string Zone = "availability-zone";

    public const string StopWritesOnSaveError = "stop-writes-on-bgsave-error";

    /// <summary>The servers' own default for <c>save</c>.</summary>
    const string DefaultSavePoints = "3600 1 300 100 60 10000";

    const string OwnedHeading = "# Owned by the operator.";

    const long DefaultNodeTimeout = 15000;
    const long DefaultValidityFactor = 10;

    /// <summary>Seconds between a master's pings to its replicas.</summary>
    const long DefaultReplicaPing = 10;

    const long MinBacklog = 8L << 20;
    const long MaxBacklog = 256L << 20;
    const long BacklogWithoutLimit = 32L << 20;

    /// <summary>Returns the servers' desired directives: the defaults, overridden by the spec.</summary>
    /// <param name="memory">Each server's memory limit in bytes; null for no limit.</param>
    public static SortedDictionary<string, string> Directives(RedisCluster cluster, decimal? memory)
    {
        var directives = Defaults(cluster, memory);
        foreach (var (name, value) in cluster.Spec.Config)
        {
            directives[name.ToLowerInvariant()] = ConfigSyntax.Read(name.ToLowerInvariant(), value.ToString());
        }

        if (FromSpec(cluster.Spec, OutputBufferLimits.Directive) is { } limits && !SetsReplicaLimits(cluster.Spec))
        {
            var ours = MemoryDefaults.ReplicaLimits(cluster.Spec, memory);
            directives[OutputBufferLimits.Directive] = OutputBufferLimits.WithReplicas(limits, ours);
        }

        return directives;
    }

    /// <summary>
    /// Returns redis.conf. The operator's own directives come last, because the last occurrence wins.
    /// </summary>
    public static string Render(RedisCluster cluster, IEnumerable<KeyValuePair<string, string>> directives)
    {
        var text = new StringBuilder();
        text.Append("# Written by Slotwise from the RedisCluster; a change made here is overwritten.\n");
        foreach (var (name, value) in directives.OrderBy(directive => directive.Key, StringComparer.Ordinal))
        {
            text.Append(CultureInfo.InvariantCulture, $"{name} {ConfigSyntax.Write(name, value)}\n");
        }

        text.Append(CultureInfo.InvariantCulture, $"\n{OwnedHeading}\n");
        foreach (var (name, value) in OwnedDirectives(cluster))
        {
            text.Append(CultureInfo.InvariantCulture, $"{name} {value}\n");
        }

        return text.ToString();
    }

    /// <summary>The directives of a file that <see cref="Render"/> wrote, without the operator's own.</summary>
    public static SortedDictionary<string, string> Parse(string text)
    {
        var directives = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var lines = text.Split('\n').TakeWhile(line => line != OwnedHeading);
        foreach (var line in lines.Where(line => line.Length > 0 && line[0] != '#'))
        {
            var parts = line.Split(' ', 2);
            if (!Entities.Validation.OwnedDirectives.Contains(parts[0]))
            {
                directives[parts[0]] = ConfigSyntax.Read(parts[0], parts.Length > 1 ? parts[1] : "");
            }
        }

        return directives;
    }

    /// <summary>Returns maxmemory in bytes for a memory limit; null if there is no limit.</summary>
    public static long? MaxMemory(RedisClusterSpec spec, decimal? memory) =>
        memory is { } limit ? (long)(limit * spec.EffectiveMaxMemoryPercent / 100) : null;

    /// <summary>The maxmemory in spec.config, in bytes; null if there is none.</summary>
    public static long? SpecMaxMemory(RedisClusterSpec spec) =>
        DirectiveValues.ParseBytes(FromSpec(spec, "maxmemory") ?? "");

    /// <summary>The operator's repl-backlog-size in bytes.</summary>
    public static long Backlog(RedisClusterSpec spec, decimal? memory) =>
        MaxMemory(spec, memory) is { } bytes ? Math.Clamp(bytes / 32, MinBacklog, MaxBacklog) : BacklogWithoutLimit;

    /// <summary>The memory limit of each server in the spec, in bytes; null for none.</summary>
    public static decimal? MemoryLimit(V1ResourceRequirements? resources) =>
        resources?.Limits is { } limits && limits.TryGetValue("memory", out var limit) ? limit.Amount : null;

    /// <summary>
    /// Returns cluster-node-timeout: how long a server may be unreachable before it counts as failed.
    /// </summary>
    public static TimeSpan NodeTimeout(RedisClusterSpec spec) =>
        TimeSpan.FromMilliseconds(Number(spec, DefaultNodeTimeout, "cluster-node-timeout"));

    /// <summary>Returns how long a replica may be disconnected and still be elected; null for no limit.</summary>
    public static TimeSpan? ReplicaValidity(RedisClusterSpec spec)
    {
        var factor = Number(
            spec, DefaultValidityFactor, "cluster-replica-validity-factor", "cluster-slave-validity-factor");
        var ping = Number(spec, DefaultReplicaPing, "repl-ping-replica-period", "repl-ping-slave-period");
        return factor == 0 ? null : (factor * NodeTimeout(spec)) + TimeSpan.FromSeconds(ping);
    }

    /// <summary>Whether servers keep an append-only file, from which a restarted container reads its data.</summary>
    public static bool IsAppendOnly(RedisClusterSpec spec) =>
        FromSpec(spec, "appendonly")?.Equals("yes", StringComparison.OrdinalIgnoreCase) ?? (spec.Storage is not null);

    /// <summary>Whether servers save a dump periodically, and when they shut down.</summary>
    public static bool SavesDumps(RedisClusterSpec spec) =>
        FromSpec(spec, "save") is { } points ? points.Length > 0 : NeedsDumps(spec);

    public static bool RedirectsToHostnames(IReadOnlyDictionary<string, string>? directives) =>
        "hostname".Equals(directives?.GetValueOrDefault(EndpointType), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the cluster has volumes that would stay empty without dumps.</summary>
    static bool NeedsDumps(RedisClusterSpec spec) => spec.Storage is not null && !IsAppendOnly(spec);

    static bool SetsReplicaLimits(RedisClusterSpec spec) => spec.Config.Any(directive =>
        directive.Key.Equals(OutputBufferLimits.Directive, StringComparison.OrdinalIgnoreCase)
        && OutputBufferLimits.HasReplicaClass(directive.Value.ToString()));

    static long Number(RedisClusterSpec spec, long defaultValue, params string[] names) =>
        long.TryParse(FromSpec(spec, names), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : defaultValue;

    /// <summary>The value of a directive in the spec, under any of its names; null where the spec has none.</summary>
    internal static string? FromSpec(RedisClusterSpec spec, params string[] names)
    {
        var values = from directive in spec.Config
                     where names.Contains(directive.Key, StringComparer.OrdinalIgnoreCase)
                     select ConfigSyntax.Read(names[0], directive.Value.ToString());
        return values.LastOrDefault();
    }

    /// <summary>The directives that the operator sets unless the spec says otherwise.</summary>
    public static SortedDictionary<string, string> Defaults(RedisCluster cluster, decimal? memory)
    {
        var persistent = cluster.Spec.Storage is not null;
        var maxMemory = MaxMemory(cluster.Spec, memory);
        var backlog = Backlog(cluster.Spec, memory);
        var defaults = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["appendfsync"] = "everysec",
            ["appendonly"] = persistent ? "yes" : "no",
            ["cluster-allow-reads-when-down"] = "no",
            ["cluster-node-timeout"] = DefaultNodeTimeout.ToString(CultureInfo.InvariantCulture),
            ["cluster-replica-validity-factor"] = DefaultValidityFactor.ToString(CultureInfo.InvariantCulture),

            // Unlike the server's default: one lost shard must not stop the others.
            ["cluster-require-full-coverage"] = "no",
            ["maxmemory"] = (maxMemory ?? 0).ToString(CultureInfo.InvariantCulture),
            ["min-replicas-to-write"] = "0",

            // Without storage, the data is only in memory. The RDB file of a full sync must be deleted: the server
            // could later start as a master from that weeks-old file while its own replica is unreachable.
            ["rdb-del-sync-files"] = persistent ? "no" : "yes",

            // Lets a restarted replica catch up from the backlog instead of copying everything.
            ["repl-backlog-size"] = backlog.ToString(CultureInfo.InvariantCulture),

            // By default a master waits 5 s for more replicas before a full sync. Here they never arrive together.
            ["repl-diskless-sync-delay"] = "0",
            ["save"] = NeedsDumps(cluster.Spec) ? DefaultSavePoints : "",
            ["shutdown-timeout"] = HandoverLimits.ShutdownSeconds.ToString(CultureInfo.InvariantCulture),
        };
        foreach (var (name, value) in MemoryDefaults.Of(cluster.Spec, memory))
        {
            defaults[name] = value;
        }

        if (NeedsDumps(cluster.Spec) && FromSpec(cluster.Spec, "save") is null)
        {
            // The user has not asked for these dumps, so a volume that is too small for them must not stop writes.
            defaults[StopWritesOnSaveError] = "no";
        }

        if (cluster.Spec.Tls is not null)
        {
            // Redirects then use hostnames, which a certificate can cover, instead of IP addresses.
            defaults[EndpointType] = "hostname";
        }

        foreach (var name in cluster.Spec.FencesMasters ? Fence.PeriodDirectives : [])
        {
            defaults[name] = Fence.Period;
        }

        return defaults;
    }

    static (string Name, string Value)[] OwnedDirectives(RedisCluster cluster) =>
    [
        ("bind", "* -::*"),
        ("port", ClusterPorts.Data.ToString(CultureInfo.InvariantCulture)),
        ("protected-mode", "no"),
        ("dir", DataDirectory),
        ("aclfile", $"{CredentialsDirectory}/{CredentialKeys.AclFile}"),
        ("masteruser", Credentials.ReplicationUser),
        ("cluster-enabled", "yes"),

        // Explicit: with 0, toggling tls-cluster would change the announced bus port, but not the listening one.
        (BusPort, ClusterPorts.Bus(cluster).ToString(CultureInfo.InvariantCulture)),
        ("cluster-config-file", "nodes.conf"),

        // Replicas stay with their shard, and a master whose last slot leaves must not become a replica on its own.
        ("cluster-allow-replica-migration", "no"),
    ];
}
