using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>What the start script and the server read in a pod.</summary>
static class StartFiles
{
    /// <summary>What lasts as long as the pod.</summary>
    public const string RunVolume = "run";

    const string Config = "config";
    const string Credentials = "credentials";

    /// <summary>The first line of a script that a test has broken.</summary>
    public const string Fault = "exit 1\n";

    /// <summary>Whether a script fails at once, as the pod has it now. All scripts source query.sh.</summary>
    public static bool IsBroken(ContainerStart start, string script)
    {
        var volume = start.Container.VolumeMounts!.First(mount => mount.MountPath == RedisConfig.ConfigDirectory).Name;
        return Fails(script) || Fails(ConfigMaps.QueryScript);

        bool Fails(string name) => start.ReadFile(volume, name)?.StartsWith(Fault, StringComparison.Ordinal) != false;
    }

    /// <summary>redis.conf, the last of two equal directives wins, and what the script adds to it.</summary>
    public static SortedDictionary<string, string> ReadDirectives(ContainerStart start)
    {
        var directives = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var own = Variable(start, PodTemplates.StartupConfigVariable).Replace("$$", "$", StringComparison.Ordinal);
        foreach (var line in $"{start.ReadFile(Config, ConfigMaps.RedisConfKey)}\n{own}".Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            var words = line.Split(' ', 2);
            directives[words[0]] = words.ElementAtOrDefault(1) ?? "";
        }

        return directives;
    }

    /// <summary>The same with tls.conf as it is now, and without the port in the clear where the pod has none.</summary>
    public static SortedDictionary<string, string> WithTls(ContainerStart start, SortedDictionary<string, string> directives)
    {
        var all = new SortedDictionary<string, string>(directives, StringComparer.Ordinal);
        foreach (var line in (start.ReadFile(Config, TlsConfig.Key) ?? "").Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            all[line.Split(' ')[0].ToLowerInvariant()] = line.Split(' ')[1];
        }

        if (ProfileOf(start.Container.Image).ProtectsBus
            && all.GetValueOrDefault("tls-cluster") != "yes")
        {
            all[BusProtection.Directive] = BusProtection.Off;
        }

        if (HasOnlyTls(start))
        {
            all["port"] = "0";
        }

        return all;
    }

    public static bool HasOnlyTls(ContainerStart start) => Variable(start, PodTemplates.TlsOnlyVariable).Length > 0;

    /// <summary>How the scripts encrypt; null for not at all.</summary>
    public static RedisTls? ReadTls(ContainerStart start) =>
        start.ReadFile(Config, TlsConfig.Key)?.Contains("\ntls-port ", StringComparison.Ordinal) == true
        && WithTls(start, new(StringComparer.Ordinal)).TryGetValue("tls-cert-file", out var file)
            ? new RedisTls(ReadCredential(start, CredentialKeys.AllRoots.Name) ?? "") { Certificate = new ClientCertificate(ReadCredential(start, file) ?? "", "") }
            : null;

    public static string? ReadCredential(ContainerStart start, string path) => start.ReadFile(Credentials, Path.GetFileName(path));

    public static string? ReadScript(ContainerStart start, string name) => start.ReadFile(
        start.Container.VolumeMounts!.First(mount => mount.MountPath == RedisConfig.ConfigDirectory).Name, name);

    /// <summary>The password of the operator or of replication, as query.sh reads it.</summary>
    public static string ReadPassword(ContainerStart start, string role) =>
        (start.ReadFile(Credentials, $"{role}-login") ?? "").TrimEnd('\n');

    /// <summary>The hashes that a gate accepts.</summary>
    public static string[] ReadGateLogins(ContainerStart start)
    {
        var hashes = from line in (ReadCredential(start, "users.acl") ?? "").Split('\n')
                     where line.StartsWith("user slotwise-operator ", StringComparison.Ordinal)
                     from word in line.Split(' ')
                     where word.StartsWith('#')
                     select word;
        return [.. hashes];
    }

    /// <summary>What was asked for of the shard.</summary>
    public static SortedDictionary<string, string> ReadShard(ContainerStart start)
    {
        var wishes = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in (start.ReadFile(Config, ConfigMaps.ShardScript) ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            wishes[line[..line.IndexOf('=', StringComparison.Ordinal)]] = line[(line.IndexOf('=', StringComparison.Ordinal) + 1)..];
        }

        return wishes;
    }

    /// <summary>The address of the pod's Service, as its gate reads it; null for none.</summary>
    public static string? ServiceOf(ContainerStart start) =>
        ReadShard(start) is var shard && shard.GetValueOrDefault("services_of") == ClusterOf(start)
            ? shard["services"].Split(',', '=').SkipWhile(word => word != start.Pod.Metadata.Name).ElementAtOrDefault(1)
            : null;

    /// <summary>The users of the ACL file, as the pod has it now.</summary>
    public static ServerUsers ReadUsers(ContainerStart start) => ServerUsers.Read(start.ReadFile(Credentials, Reconcilers.Objects.CredentialKeys.AclFile.Name) ?? "");

    /// <summary>cluster-node-timeout, in whole seconds as the scripts count it.</summary>
    public static TimeSpan NodeTimeoutOf(SortedDictionary<string, string> directives) =>
        TimeSpan.FromSeconds(Math.Ceiling(double.Parse(directives["cluster-node-timeout"], CultureInfo.InvariantCulture) / 1000));

    /// <summary>The pod's stable name.</summary>
    public static string HostnameOf(ContainerStart start) => Variable(start, "STABLE_HOST").Replace("$(POD_NAME)", start.Pod.Metadata.Name, StringComparison.Ordinal);

    /// <summary>The uid of the pod's cluster.</summary>
    public static string ClusterOf(ContainerStart start) => Variable(start, "CLUSTER_UID");

    static string Variable(ContainerStart start, string name) => start.Container.Env?.FirstOrDefault(variable => variable.Name == name)?.Value ?? "";

    public static ServerProfile ProfileOf(string? image) => image switch
    {
        _ when image?.Contains("valkey:9", StringComparison.Ordinal) == true => ServerProfile.Valkey9,
        _ when image?.Contains("valkey:8", StringComparison.Ordinal) == true => ServerProfile.Valkey81,
        _ when image?.Contains("redis:8.12", StringComparison.Ordinal) == true => ServerProfile.Redis812,
        _ when image?.Contains("redis:8.4", StringComparison.Ordinal) == true => ServerProfile.Redis84,
        _ when image?.Contains("redis:8", StringComparison.Ordinal) == true => ServerProfile.Redis80,
        _ when image?.Contains("redis:7.2", StringComparison.Ordinal) == true => ServerProfile.Redis72,
        _ when image?.Contains("redis:6.2", StringComparison.Ordinal) == true => ServerProfile.Redis62,

        _ when image?.EndsWith("-notls", StringComparison.Ordinal) == true => ServerProfile.Redis80 with { LacksTls = true },

        // A name that says nothing.
        _ when image?.EndsWith("/cache:stable", StringComparison.Ordinal) == true => ServerProfile.Redis80,
        _ => ServerProfile.Redis70,
    };
}
