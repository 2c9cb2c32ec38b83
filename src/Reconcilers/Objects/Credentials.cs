using System.Security.Cryptography;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The users that every server has from its first start, and the Secret with their passwords.</summary>
public static class Credentials
{
    /// <summary>The user of the operator, the probes and the hooks.</summary>
    public const string OperatorUser = "slotwise-operator";

    /// <summary>The user with which servers copy data from each other.</summary>
    public const string ReplicationUser = "slotwise-replication";

    /// <summary>The user of the exporters. Only clusters with exporters have it.</summary>
    public const string ExporterUser = "slotwise-exporter";

    /// <summary>The user of the archiver. Only clusters with <c>spec.backup.continuous</c> have it.</summary>
    public const string ArchiverUser = "slotwise-archiver";

    /// <summary>The user of backups. Only clusters with <c>spec.backup</c> have it.</summary>
    public const string BackupUser = "slotwise-backup";

    /// <summary>The user of a restore, until that has ended.</summary>
    public const string RestoreUser = "slotwise-restore";

    /// <summary>The user of the follower and of comparisons. Only clusters with <c>spec.follow</c> have it.</summary>
    public const string FollowerUser = "slotwise-follower";

    /// <summary>Servers end the connection of a client that sends a longer word before it has logged in.</summary>
    public const int LongestPassword = 16 << 10;

    /// <summary>The directive with the password that a replica gives its master.</summary>
    public const string MasterLoginDirective = "masterauth";

    /// <summary>The key of the Secret with the generated password of clients.</summary>
    public const string ClientPasswordKey = "password";

    /// <summary>The operator's permissions that the guards and handovers need, and earlier releases lack.</summary>
    public const string GuardRules =
        $"+wait +client|kill +client|pause +client|list {Spared} +memory|purge +script|flush +cluster|links";

    /// <summary>Lets a connection exempt itself from <c>maxmemory-clients</c>.</summary>
    const string Spared = "+client|no-evict";

    /// <summary>
    /// Exactly the commands that are sent. Of the data they allow only what moving slots needs: reading the sizes of
    /// keys, sending keys away, and comparing two copies of a key.
    /// </summary>
    const string OperatorRules =
        "~* resetchannels -@all +ping +info +multi +exec +cluster +command|info +config|get +config|set "
        + "-cluster|addslots -cluster|count-failure-reports -cluster|delslots -cluster|flushslots -cluster|keyslot "
        + "-cluster|replicas -cluster|reset -cluster|saveconfig -cluster|slaves "
        + "+acl|list +acl|setuser +acl|deluser +acl|load +wait +role +client|kill "
        + $"+client|pause +client|list {Spared} +memory|purge +script|flush "
        + "+function|list +function|dump +function|restore "
        + "+memory|usage +migrate +asking +dump +type +hgetall +lrange +smembers +zrange";

    /// <summary>Only in a cluster with modules: for finding their commands and their keys.</summary>
    const string ModuleRules = "+module|list +command|list +scan";

    /// <summary>
    /// What a replica sends to its master and a source sends to the target of its slots. Valkey 9, which migrates slots
    /// on its own, also runs every write that it receives as this user.
    /// </summary>
    /// <remarks>
    /// Of CLUSTER only SYNCSLOTS is needed. That subcommand is new, and older servers do not start with an ACL file
    /// that names unknown commands. So the rules allow CLUSTER and take away the subcommands that all versions know.
    /// </remarks>
    const string ReplicationRules =
        "~* resetchannels -@all +@write +ping +psync +sync +replconf +select +restore-asking +multi +exec +cluster "
        + "-cluster|addslots -cluster|addslotsrange -cluster|bumpepoch -cluster|delslots -cluster|delslotsrange "
        + "-cluster|failover -cluster|flushslots -cluster|forget -cluster|meet -cluster|replicate -cluster|reset "
        + "-cluster|saveconfig -cluster|set-config-epoch -cluster|setslot -cluster|count-failure-reports "
        + "-cluster|countkeysinslot -cluster|getkeysinslot -cluster|info -cluster|keyslot -cluster|links "
        + "-cluster|myid -cluster|nodes -cluster|replicas -cluster|shards -cluster|slaves -cluster|slots "
        + "-flushall -flushdb -swapdb -migrate";

    /// <summary>
    /// Figures only. CONFIG GET would show passwords, SLOWLOG GET keys and values, and CLIENT LIST who is connected.
    /// </summary>
    const string ExporterRules =
        "resetchannels -@all +info +cluster|info +latency|latest +latency|histogram +slowlog|len +client|setname";

    /// <summary>The gateway faces strangers, so its own login is good for nothing but finding the servers.</summary>
    const string GatewayRules = $"resetchannels -@all +ping +cluster|nodes {Spared}";

    const string BackupRules =
        $"%R~{FollowKeys.Report} resetchannels -@all +info +cluster|nodes +cluster|info +client|pause +client|unpause "
        + $"+replconf +psync +hgetall {Spared}";

    /// <summary>The commands after RESTORE build a large value in parts.</summary>
    const string RestoreRules =
        "~* resetchannels -@all +ping +info +cluster|nodes +cluster|info +config|get "
        + "+function|list +function|dump +function|load +function|delete +wait +restore "
        + "+exists +multi +exec +append +rpush +sadd +hset +zadd +strlen +llen +scard +hlen +zcard "
        + $"+expire +pexpireat +persist +renamenx +unlink +scan {Spared}";

    /// <summary>After the promotion, a follower can only read, and change its own notes.</summary>
    /// <remarks>The pattern * does not match a key with an empty name.</remarks>
    const string FollowerRules =
        $"%R~* %R~ ~{FollowKeys.Prefix}* resetchannels -@all +ping +info +time +multi +exec +cluster|nodes "
        + "+cluster|info +script|load +scan +randomkey +dump +pexpiretime +hgetall +memory|usage +unlink +hset +expire "
        + Spared;

    /// <summary>The users that only some clusters have, with their rules, in the order of the ACL file.</summary>
    public static readonly IReadOnlyList<AclUser> OptionalUsers =
    [
        new(ExporterUser, "", ExporterRules), new(GatewaySettings.User, "", GatewayRules),
        new(BackupUser, "", BackupRules), new(RestoreUser, "", RestoreRules),
        new(RestoreGrant.User, "", InPlaceRights.Reading), new(FollowerUser, "", FollowerRules),
        new(ArchiverUser, "", ArchiveUser.Rules),
    ];

    /// <summary>The Secret with these passwords, generated now or taken from the existing Secret.</summary>
    public static V1Secret BuildSecret(
        RedisCluster cluster,
        string operatorPassword,
        string replicationPassword,
        ClientUsers? clients = null,
        TlsFiles? certificates = null,
        params (string User, string Password)[] optional)
    {
        (string User, string Password)[] always =
            [(OperatorUser, operatorPassword), (ReplicationUser, replicationPassword)];
        var logins = always.Concat(optional).Select(login => new OwnLogin(login.User, login.Password, login.Password));
        return BuildSecret(cluster, [.. logins], clients ?? ClientUsers.Open, certificates);
    }

    /// <summary>The same with passwords that may be in the middle of their replacement.</summary>
    public static V1Secret BuildSecret(
        RedisCluster cluster, IReadOnlyList<OwnLogin> logins, ClientUsers clients, TlsFiles? certificates)
    {
        var own =
            from login in logins
            let more = login.User == FollowerUser ? FollowingRules(clients.Writes) : ""
            select new AclUser(login.User, string.Join(' ', login.Accepted), RulesOf(login.User) + more);
        var atStart = ClosedWrites.AtStart(cluster.Spec, clients).ToList();
        AclUser[] users = [.. atStart.Take(1), .. WithModuleRules(own, clients.Modules), .. atStart.Skip(1)];
        var file = CredentialKeys.AclFile.Codec.Write(users);
        var inUse = string.Concat(logins.Select(login => ClientUsers.Hash(login.InUse)));
        var data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        CredentialKeys.AclFile.Write(data, users);

        // The ACL file does not show what the user default gets after loading.
        var hidden = clients.Writes is { StartsHidden: true } ? HalfMark.Denial : "";
        CredentialKeys.Stamp.Write(data, ContentHash.Of(file + inUse + clients.Modules.Text + hidden));
        foreach (var login in logins)
        {
            CredentialKeys.PasswordOf(login.User).Write(data, login.Wanted);
            CredentialKeys.LoginOf(login.User).Write(data, login.InUse);
        }

        var counts = from login in logins
                     where login.Replacements is not null
                     select new ReplacementCount(login.User, login.Replacements!.Value);
        CredentialKeys.Replacements.Write(data, [.. counts]);
        CredentialKeys.OldLogins.Write(data, clients.OldLogins);
        CredentialKeys.Restore.Write(data, clients.RestoreResult);
        CredentialKeys.Writes.Write(data, clients.Writes);
        CredentialKeys.Modules.Write(data, clients.Modules);
        if (clients.Writes is { StartsClosed: true })
        {
            CredentialKeys.OpenUsers.Write(data, clients.Users);
        }

        if (atStart is [{ Rules: AclUser.SwitchedOff }, ..] && !clients.AwaitRestore)
        {
            CredentialKeys.AfterLoading.Write(data, ClosedWrites.AfterLoading(clients));
        }

        foreach (var (name, text) in certificates?.ByName.AsEnumerable() ?? [])
        {
            data[name] = Encoding.UTF8.GetBytes(text);
        }

        return new V1Secret
        {
            Metadata = ClusterMetadata.Owned(cluster, ClusterNames.CredentialsSecret(cluster.Metadata.Name!)),
            Type = "Opaque",
            Data = data,
        };
    }

    /// <summary>The user and password with which the operator connects; null while there is no Secret yet.</summary>
    public static RedisCredentials? ForOperator(V1Secret? secret) =>
        InUse(secret, OperatorUser) is { } password ? new RedisCredentials(OperatorUser, password) : null;

    /// <summary>
    /// The user and password with which servers copy data from each other; null while there is no Secret yet.
    /// </summary>
    public static RedisCredentials? ForReplication(V1Secret? secret) =>
        InUse(secret, ReplicationUser) is { } password ? new RedisCredentials(ReplicationUser, password) : null;

    /// <summary>The password with which one of the operator's own users logs in; null where there is none.</summary>
    public static string? InUse(V1Secret? secret, string user) => OwnLogin.Read(secret, user)?.InUse;

    /// <summary>One value of any Secret; null where it is missing or empty.</summary>
    public static string? Read(V1Secret? secret, string key) =>
        secret?.Data is { } data && data.TryGetValue(key, out var value) && value.Length > 0
            ? Encoding.UTF8.GetString(value)
            : null;

    /// <summary>The users of the operator and of replication, whose passwords and rights users cannot set.</summary>
    public static IReadOnlyList<AclUser> OwnUsers(string operatorPassword, string replicationPassword) =>
    [
        new(OperatorUser, ClientUsers.Hash(operatorPassword), OperatorRules),
        new(ReplicationUser, ClientUsers.Hash(replicationPassword), ReplicationRules),
    ];

    /// <summary>The same, with the passwords in the Secret; empty where it lacks one.</summary>
    public static IReadOnlyList<AclUser> OwnUsers(V1Secret? secret) =>
        InUse(secret, OperatorUser) is { } operatorPassword
        && InUse(secret, ReplicationUser) is { } replicationPassword
            ? [.. WithModuleRules(OwnUsers(operatorPassword, replicationPassword), ModuleStages.Read(secret))]
            : [];

    /// <summary>One of the <see cref="OptionalUsers"/>; none without a password.</summary>
    public static IReadOnlyList<AclUser> Optional(string user, string? password) =>
        password is null ? [] : [new(user, ClientUsers.Hash(password), RulesOf(user))];

    /// <summary>The Secret for applications, with a new password.</summary>
    public static V1Secret BuildAuthSecret(RedisCluster cluster, string password) => new()
    {
        Metadata = ClusterMetadata.Owned(cluster, ClusterNames.AuthSecret(cluster.Metadata.Name!)),
        Type = "Opaque",
        Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
        {
            ["username"] = Encoding.UTF8.GetBytes(AclUser.Default),
            [ClientPasswordKey] = Encoding.UTF8.GetBytes(password),
        },
    };

    /// <summary>What the follower may do besides, until the promotion. A module's commands have no category.</summary>
    public static string FollowingRules(WriteRecord? record) =>
        record?.Stage == FollowStage.Following ? " ~* +@all -@admin -flushall -flushdb +config|get +client|kill" : "";

    public static bool IsOwn(AclUser user) => OwnLogin.Users.Contains(user.Name);

    static string RulesOf(string name) => name switch
    {
        OperatorUser => OperatorRules,
        ReplicationUser => ReplicationRules,
        _ => OptionalUsers.First(user => user.Name == name).Rules,
    };

    static IEnumerable<AclUser> WithModuleRules(IEnumerable<AclUser> own, ModuleStages modules) =>
        from user in own
        select user.Name == OperatorUser && modules != ModuleStages.None
            ? user with { Rules = $"{OperatorRules} {ModuleRules}" }
            : user;
}

/// <summary>Generates passwords. An interface, so that a simulated run can be repeated exactly.</summary>
public interface IPasswordSource
{
    /// <summary>A new password of letters and digits, at least 128 bits strong.</summary>
    string Next();
}

/// <summary>Passwords from the system's generator.</summary>
public sealed class RandomPasswordSource : IPasswordSource
{
    const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    public string Next() => RandomNumberGenerator.GetString(Alphabet, 32);
}
