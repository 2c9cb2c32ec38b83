using System.Security.Cryptography;
using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The operator's own ACL users, which servers have from their first start, and their Secret.</summary>
public static class Credentials
{
    /// <summary>The user of the operator, the probes and the hooks.</summary>
    public const string OperatorUser = TemporaryPermissions.User;

    /// <summary>The user for replication and slot migration between servers.</summary>
    public const string ReplicationUser = "slotwise-replication";

    /// <summary>The user of the exporters. Only clusters with exporters have it.</summary>
    public const string ExporterUser = "slotwise-exporter";

    /// <summary>The user of the archiver. Only clusters with <c>spec.backup.continuous</c> have it.</summary>
    public const string ArchiverUser = "slotwise-archiver";

    /// <summary>The user of backups. Only clusters with <c>spec.backup</c> have it.</summary>
    public const string BackupUser = "slotwise-backup";

    /// <summary>The user of a restore. It exists until the restore has completed.</summary>
    public const string RestoreUser = "slotwise-restore";

    /// <summary>The user of the follower and of comparisons. Only clusters with <c>spec.follow</c> have it.</summary>
    public const string FollowerUser = "slotwise-follower";

    /// <summary>The longest password in bytes. Servers disconnect a client that sends more before logging in.</summary>
    public const int MaxPasswordLength = 16 << 10;

    /// <summary>The directive with the password that a replica sends to its master.</summary>
    public const string MasterAuthDirective = "masterauth";

    /// <summary>The Secret key that holds the generated client password.</summary>
    public const string ClientPasswordKey = "password";

    /// <summary>Lets a connection exempt itself from <c>maxmemory-clients</c>.</summary>
    const string NoEvictRule = "+client|no-evict";

    /// <summary>
    /// The operator's permissions: exactly the commands that it sends. Data access is limited to what slot migration
    /// needs: reading the sizes of keys, migrating keys, comparing two copies of a key, and deleting a stale one.
    /// </summary>
    const string OperatorRules =
        "~* resetchannels -@all +ping +info +multi +exec +cluster +command|info +config|get +config|set "
        + "-cluster|addslots -cluster|count-failure-reports -cluster|delslots -cluster|flushslots -cluster|keyslot "
        + "-cluster|replicas -cluster|reset -cluster|saveconfig -cluster|slaves "
        + "+acl|list +acl|setuser +acl|deluser +wait +role +client|kill "
        + $"+client|pause +client|list {NoEvictRule} +memory|purge +script|flush "
        + "+function|list +function|dump +function|restore "
        + "+memory|usage +migrate +asking +dump +type +hgetall +lrange +smembers +zrange +unlink";

    /// <summary>The operator's extra permissions in a cluster with modules, to find their commands and keys.</summary>
    const string ModuleRules = "+module|list +command|list +scan";

    /// <summary>
    /// The replication user's permissions: what a replica sends to its master, and a slot migration's source to its
    /// target. In Valkey 9's own slot migration, the target also runs every write that it receives as this user.
    /// </summary>
    /// <remarks>
    /// Of CLUSTER only SYNCSLOTS is needed. That subcommand is new, and older servers do not start with an ACL file
    /// that names unknown commands. So the rules allow CLUSTER and deny the subcommands that all versions know.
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
    /// The exporter's permissions: statistics only. CONFIG GET would reveal passwords, SLOWLOG GET keys and values, and
    /// CLIENT LIST who is connected.
    /// </summary>
    const string ExporterRules =
        "resetchannels -@all +info +cluster|info +latency|latest +latency|histogram +slowlog|len +client|setname";

    /// <summary>The gateway's permissions: only server discovery, as the gateway faces untrusted clients.</summary>
    const string GatewayRules = $"resetchannels -@all +ping +cluster|nodes {NoEvictRule}";

    const string BackupRules =
        $"%R~{FollowKeys.Report} resetchannels -@all +info +cluster|nodes +cluster|info +client|pause +client|unpause "
        + $"+replconf +psync +hgetall {NoEvictRule}";

    /// <summary>The restore user's permissions. The commands after RESTORE build a large value in parts.</summary>
    const string RestoreRules =
        "~* resetchannels -@all +ping +info +cluster|nodes +cluster|info +config|get "
        + "+function|list +function|dump +function|load +function|delete +wait +restore "
        + "+exists +multi +exec +append +rpush +sadd +hset +zadd +strlen +llen +scard +hlen +zcard "
        + $"+expire +pexpireat +persist +renamenx +unlink +scan {NoEvictRule}";

    /// <summary>The follower's permissions after a promotion: read all keys, and write only its own state.</summary>
    /// <remarks>The empty pattern is needed because * does not match a key with an empty name.</remarks>
    const string FollowerRules =
        $"%R~* %R~ ~{FollowKeys.Prefix}* resetchannels -@all +ping +info +time +multi +exec +cluster|nodes "
        + "+cluster|info +script|load +scan +randomkey +dump +pexpiretime +hgetall +memory|usage +unlink +hset +expire "
        + NoEvictRule;

    /// <summary>The users that only some clusters have, with their rules, in the order of the ACL file.</summary>
    public static readonly IReadOnlyList<AclUser> OptionalUsers =
    [
        new(ExporterUser, "", ExporterRules), new(GatewaySettings.User, "", GatewayRules),
        new(BackupUser, "", BackupRules), new(RestoreUser, "", RestoreRules),
        new(RestoreGrant.User, "", InPlacePermissions.Reading), new(FollowerUser, "", FollowerRules),
        new(ArchiverUser, "", ArchiveUser.Rules),
    ];

    /// <summary>Builds the credentials Secret from passwords that are new or taken from the existing Secret.</summary>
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
        var logins =
            always.Concat(optional).Select(login => new SystemLogin(login.User, login.Password, login.Password));
        return BuildSecret(cluster, [.. logins], clients ?? ClientUsers.Unrestricted, certificates);
    }

    /// <summary>Builds the credentials Secret from logins whose passwords may be in the middle of a rotation.</summary>
    public static V1Secret BuildSecret(
        RedisCluster cluster, IReadOnlyList<SystemLogin> logins, ClientUsers clients, TlsFiles? certificates)
    {
        var own =
            from login in logins
            let more = login.User == FollowerUser ? FollowingRules(clients.Writes) : ""
            select new AclUser(login.User, string.Join(' ', login.AcceptedHashes), RulesOf(login.User) + more);
        var atStart = ReadOnlyAcl.UsersAtStartup(cluster.Spec, clients).ToList();
        AclUser[] users = [.. atStart.Take(1), .. WithModuleRules(own, clients.Modules), .. atStart.Skip(1)];
        var file = CredentialKeys.AclFile.Codec.Write(users);
        var inUse = string.Concat(logins.Select(login => ClientUsers.Hash(login.Current)));
        var data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        CredentialKeys.AclFile.Write(data, users);

        // Hash these deny rules too: the default user gets them after loading, so the ACL file does not show them.
        var hidden = clients.Writes is { StartsUnreadable: true } ? PartialRestoreMarker.DenyRules : "";
        CredentialKeys.Stamp.Write(data, ContentHash.Of(file + inUse + clients.Modules.Text + hidden));
        foreach (var login in logins)
        {
            CredentialKeys.PasswordOf(login.User).Write(data, login.Desired);
            CredentialKeys.LoginOf(login.User).Write(data, login.Current);
        }

        var counts = from login in logins
                     where login.Rotations is not null
                     select new RotationCount(login.User, login.Rotations!.Value);
        CredentialKeys.Rotations.Write(data, [.. counts]);
        CredentialKeys.OldLogins.Write(data, clients.OldLogins);
        CredentialKeys.WasOpen.Write(data, clients.WasOpen);
        CredentialKeys.Restore.Write(data, clients.RestoreResult);
        CredentialKeys.Writes.Write(data, clients.Writes);
        CredentialKeys.Modules.Write(data, clients.Modules);
        if (clients.Writes is { StartsReadOnly: true })
        {
            CredentialKeys.WritableUsers.Write(data, clients.Users);
        }

        if (atStart is [{ Rules: AclUser.DisabledRules }, ..] && !clients.AreAwaitingRestore)
        {
            CredentialKeys.RulesAfterLoading.Write(data, ReadOnlyAcl.RulesAfterLoading(clients));
        }

        foreach (var (name, text) in certificates?.ByName.AsEnumerable() ?? [])
        {
            data[name] = Encoding.UTF8.GetBytes(text);
        }

        return new V1Secret
        {
            Metadata = ClusterMetadata.Owned(cluster, ClusterNames.CredentialsSecret(cluster.Metadata.Name!))
                .WithDefaultsOf(cluster),
            Type = "Opaque",
            Data = data,
        };
    }

    /// <summary>The user and password with which the operator connects; null while there is no Secret yet.</summary>
    public static RedisCredentials? ForOperator(V1Secret? secret) =>
        CurrentPassword(secret, OperatorUser) is { } password ? new RedisCredentials(OperatorUser, password) : null;

    /// <summary>The user and password for replication; null while there is no Secret yet.</summary>
    public static RedisCredentials? ForReplication(V1Secret? secret) =>
        CurrentPassword(secret, ReplicationUser) is { } password
            ? new RedisCredentials(ReplicationUser, password)
            : null;

    /// <summary>The password with which one of the operator's own users logs in; null where there is none.</summary>
    public static string? CurrentPassword(V1Secret? secret, string user) => SystemLogin.Read(secret, user)?.Current;

    /// <summary>Reads one value of any Secret; null if it is missing or empty.</summary>
    public static string? Read(V1Secret? secret, string key) =>
        secret?.Data is { } data && data.TryGetValue(key, out var value) && value.Length > 0
            ? Encoding.UTF8.GetString(value)
            : null;

    /// <summary>The operator and replication users, whose passwords and permissions the spec cannot set.</summary>
    public static IReadOnlyList<AclUser> SystemUsers(string operatorPassword, string replicationPassword) =>
    [
        new(OperatorUser, ClientUsers.Hash(operatorPassword), OperatorRules),
        new(ReplicationUser, ClientUsers.Hash(replicationPassword), ReplicationRules),
    ];

    /// <summary>The operator and replication users, with the Secret's passwords; empty if one is missing.</summary>
    public static IReadOnlyList<AclUser> SystemUsers(V1Secret? secret) =>
        CurrentPassword(secret, OperatorUser) is { } operatorPassword
        && CurrentPassword(secret, ReplicationUser) is { } replicationPassword
            ? [.. WithModuleRules(SystemUsers(operatorPassword, replicationPassword), ModuleStages.Read(secret))]
            : [];

    /// <summary>Returns a list with one of the <see cref="OptionalUsers"/>; empty without a password.</summary>
    public static IReadOnlyList<AclUser> OptionalUser(string user, string? password) =>
        password is null ? [] : [new(user, ClientUsers.Hash(password), RulesOf(user))];

    /// <summary>Builds the Secret with the generated password for applications.</summary>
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

    /// <summary>
    /// The extra ACL rules of the user that copies a source into this standby, until the standby is promoted. They use
    /// @all, as module commands lack categories.
    /// </summary>
    public static string FollowingRules(WriteRecord? record) =>
        record?.Stage == FollowStage.Following ? " ~* +@all -@admin -flushall -flushdb +config|get +client|kill" : "";

    public static bool IsSystemUser(AclUser user) => SystemLogin.Users.Contains(user.Name);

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

public sealed class RandomPasswordSource : IPasswordSource
{
    const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    public string Next() => RandomNumberGenerator.GetString(Alphabet, 32);
}
