using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The users of clients, as the Secret with the credentials has them: in the ACL file, from which servers start, and in
/// a list of old logins that are still accepted.
/// </summary>
/// <param name="Users">The users, <see cref="AclUser.Default"/> first.</param>
/// <param name="OldLogins">Passwords that were replaced, and since when.</param>
public sealed record ClientUsers(IReadOnlyList<AclUser> Users, IReadOnlyList<OldLogin> OldLogins)
{
    /// <summary>Everybody may do everything, as in every cluster whose spec never said anything else.</summary>
    public static readonly ClientUsers Open = new([new(AclUser.Default, AclUser.NoPassword, AclUser.AllRules)], []);

    /// <summary>Which modules these users may call.</summary>
    public ModuleStages Modules { get; init; } = ModuleStages.None;

    /// <summary>Clients may do nothing until the restore has ended. So no other note has to say that it runs.</summary>
    public bool AwaitRestore => Find(AclUser.Default)?.Rules == AclUser.SwitchedOff;

    /// <summary>How the restore has ended; null where there was none.</summary>
    public JobReport? RestoreResult { get; init; }

    /// <summary>Null for a cluster that has always been open.</summary>
    public WriteRecord? Writes { get; init; }

    /// <summary>Changes with any of it.</summary>
    public string Fingerprint =>
        string.Concat(Users.Select(user => user.Line)) + CredentialKeys.OldLogins.Codec.Write(OldLogins)
        + Modules.Text + Writes?.ToJson();

    /// <summary>What the Secret says; null if there is none yet.</summary>
    public static ClientUsers? Read(V1Secret? secret)
    {
        if (CredentialKeys.AclFile.Read(secret) is not { } file)
        {
            return null;
        }

        var users = (CredentialKeys.OpenUsers.Read(secret) ?? file).Where(user => !Credentials.IsOwn(user));
        return new ClientUsers([.. users], CredentialKeys.OldLogins.Read(secret) ?? [])
        {
            Modules = ModuleStages.Read(secret),
            RestoreResult = CredentialKeys.Restore.Read(secret),
            Writes = WriteRecord.Read(secret),
        };
    }

    /// <summary>
    /// Whether the operator looks after the users at all. Clusters without passwords and modules are left as they are,
    /// so that users that somebody made by hand go on working.
    /// </summary>
    /// <param name="spec">What is asked for.</param>
    /// <param name="before">What the Secret says.</param>
    public static bool AreManaged(RedisClusterSpec spec, ClientUsers? before) =>
        spec.Auth is not null
        || spec.Users.Count > 0
        || spec.DeniedCommands is not null
        || before is { Modules.Text.Length: > 0 } or { RestoreResult: not null }
            or { Writes.WasAlwaysOpen: false }
        || (before is not null && (before.OldLogins.Count > 0 || !before.Users.SequenceEqual(Open.Users)));

    /// <summary>The same with a password for a new cluster, whose clients have none yet.</summary>
    public ClientUsers WithFirstPassword(string password) =>
        this with { Users = [.. Users.Select(user => NeedsLogin(user) ? user with { Login = Hash(password) } : user)] };

    /// <summary>Without any hash.</summary>
    public override string ToString() => string.Join(", ", Users);

    public AclUser? Find(string name) => Users.FirstOrDefault(user => user.Name == name);

    /// <summary>
    /// The words for a password in an ACL. A file that an editor or <c>echo</c> wrote ends with a line break. Some
    /// applications send it and some do not, so both are valid.
    /// </summary>
    public static IEnumerable<string> LoginWords(byte[] password)
    {
        var length = password.AsSpan().TrimEnd("\r\n"u8).Length;
        return length == 0 ? []
            : length == password.Length ? [Hash(password)]
            : [Hash(password), Hash(password[..length])];
    }

    static bool NeedsLogin(AclUser user) => user is { Name: AclUser.Default, Login: "" };

    public static string Hash(byte[] password) => $"#{Convert.ToHexStringLower(SHA256.HashData(password))}";

    public static string Hash(string password) => Hash(Encoding.UTF8.GetBytes(password));
}

/// <summary>A way to log in that was replaced and is still accepted.</summary>
/// <param name="User">The user's name.</param>
/// <param name="Word">
/// The password's hash, or <see cref="AclUser.NoPassword"/>; <see cref="Deleted"/> for a user that is gone, and
/// <see cref="New"/> for one that servers may have before it is in the file.
/// </param>
/// <param name="Since">When it was replaced.</param>
public sealed record OldLogin(string User, string Word, DateTimeOffset Since)
{
    public const string Deleted = "deleted";
    public const string New = "new";

    public string Line => $"{User} {Word} {Since.ToUnixTimeSeconds()}";

    public static OldLogin? Parse(string line) =>
        line.Split(' ') is [var user, var word, var since]
        && long.TryParse(since, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? new OldLogin(user, word, DateTimeOffset.FromUnixTimeSeconds(seconds))
            : null;

    /// <summary>Without the hash.</summary>
    public override string ToString() => User;
}
