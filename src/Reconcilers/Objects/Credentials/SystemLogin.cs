namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The passwords of one of the operator's own ACL users, as stored in the credentials Secret. <c>ROLE-password</c> may
/// be edited at any time, so the operator keeps the password in use under <c>ROLE-login</c>, and all passwords that
/// servers accept in the ACL file.
/// </summary>
/// <param name="Desired">The desired password, from <c>ROLE-password</c>.</param>
/// <param name="Current">The password to log in with. Every server and every pod's ACL file accepts it.</param>
public sealed record SystemLogin(string User, string Desired, string Current)
{
    const int MaxLength = 256;

    /// <summary>The operator's own users, in the order of the ACL file.</summary>
    public static IReadOnlyList<string> Users { get; } =
        [Credentials.OperatorUser, Credentials.ReplicationUser, .. Credentials.OptionalUsers.Select(user => user.Name)];

    /// <summary>The password hashes in the ACL file, which stay accepted until the rotation drops them.</summary>
    public IReadOnlyList<string> HashesInFile { get; init; } = [];

    /// <summary>The number of password rotations; null if the password was never edited.</summary>
    public int? Rotations { get; init; }

    /// <summary>
    /// Whether someone has edited this user's password in the Secret to an unusable value, which the operator therefore
    /// reverts.
    /// </summary>
    public bool IsRejected { get; init; }

    /// <summary>The hashes of all accepted passwords, the desired one first.</summary>
    public IReadOnlyList<string> AcceptedHashes =>
        [.. new[] { Desired, Current }.Select(ClientUsers.Hash).Union(HashesInFile.Order(StringComparer.Ordinal))];

    public bool IsRotating => AcceptedHashes.Count > 1;

    public string PasswordKey => CredentialKeys.PasswordOf(User).Name;

    /// <summary>Reads the passwords of all of the operator's own ACL users that the credentials Secret has.</summary>
    public static IReadOnlyList<SystemLogin> ReadAll(V1Secret? secret) =>
        [.. Users.Select(user => Read(secret, user)).OfType<SystemLogin>()];

    /// <summary>Reads a user's passwords from the Secret; null if it has none for that user.</summary>
    public static SystemLogin? Read(V1Secret? secret, string user)
    {
        var given = CredentialKeys.PasswordOf(user).Read(secret);
        if ((CredentialKeys.LoginOf(user).Read(secret) ?? given) is not { } current)
        {
            return null;
        }

        var hashes =
            CredentialKeys.AclFile.ReadLine(secret, $"user {user} ") is [var found] ? found.PasswordHashes : [];

        // Someone edited ROLE-login instead of ROLE-password, so use the password that the ACL file accepts.
        if (given is not null
            && !hashes.Contains(ClientUsers.Hash(current))
            && hashes.Contains(ClientUsers.Hash(given)))
        {
            current = given;
        }

        var isUsable = given == current || IsUsable(given);
        var count = CredentialKeys.Rotations.Read(secret)?.FirstOrDefault(count => count.User == user)?.Count;
        var login = new SystemLogin(user, isUsable ? given! : current, current)
        {
            HashesInFile = hashes,
            IsRejected = !isUsable,
        };
        return login with { Rotations = count ?? (login.IsRotating ? 0 : null) };
    }

    /// <summary>Advances a rotation: first the desired password comes into use, then all others are dropped.</summary>
    public SystemLogin Advance() => Desired == Current
        ? this with { HashesInFile = [] }
        : this with { Current = Desired, HashesInFile = AcceptedHashes, Rotations = Rotations + 1 };

    /// <summary>Starts a rotation, as an edit of the Secret does. An edit that is not in use yet is kept.</summary>
    public SystemLogin Replace(Func<string> generate) =>
        Desired == Current ? this with { Desired = generate(), Rotations = Rotations ?? 0 } : this;

    /// <summary>Returns the user name, without the passwords.</summary>
    public override string ToString() => User;

    /// <summary>
    /// Whether a key of the credentials Secret holds a password of one of the operator's own ACL users.
    /// </summary>
    public static bool IsPasswordKey(string key) =>
        Users.Any(user => key == CredentialKeys.PasswordOf(user).Name || key == CredentialKeys.LoginOf(user).Name);

    /// <summary>Whether a password can be written to redis.conf without quotes, as the scripts do.</summary>
    static bool IsUsable(string? password) => password is { Length: > 0 and <= MaxLength }
        && password.All(character => character is > ' ' and <= '~' and not ('"' or '\''));
}
