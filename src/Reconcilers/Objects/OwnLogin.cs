namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The passwords of one of the operator's own ACL users, as stored in the credentials Secret. <c>ROLE-password</c> may
/// be edited at any time, so the operator keeps the password in use under <c>ROLE-login</c>, and all passwords that
/// servers accept in the ACL file.
/// </summary>
/// <param name="Wanted">The desired password, from <c>ROLE-password</c>.</param>
/// <param name="InUse">The password to log in with. Every server and every pod's ACL file accepts it.</param>
public sealed record OwnLogin(string User, string Wanted, string InUse)
{
    const int MaxLength = 256;

    /// <summary>The operator's own users, in the order of the ACL file.</summary>
    public static IReadOnlyList<string> Users { get; } =
        [Credentials.OperatorUser, Credentials.ReplicationUser, .. Credentials.OptionalUsers.Select(user => user.Name)];

    /// <summary>The password hashes in the ACL file, which stay accepted until the rotation drops them.</summary>
    public IReadOnlyList<string> InFile { get; init; } = [];

    /// <summary>The number of password rotations; null if the password was never edited.</summary>
    public int? Replacements { get; init; }

    /// <summary>Whether the desired password in the Secret is unusable, and is therefore reverted.</summary>
    public bool IsRefused { get; init; }

    /// <summary>
    /// The hashes of all accepted passwords. The desired one comes first: the scripts of earlier releases log in with
    /// it, and pass only the first hash to gate.sh.
    /// </summary>
    public IReadOnlyList<string> Accepted =>
        [.. new[] { Wanted, InUse }.Select(ClientUsers.Hash).Union(InFile.Order(StringComparer.Ordinal))];

    public bool IsBeingReplaced => Accepted.Count > 1;

    public string PasswordKey => CredentialKeys.PasswordOf(User).Name;

    /// <summary>All logins that the Secret has.</summary>
    public static IReadOnlyList<OwnLogin> ReadAll(V1Secret? secret) =>
        [.. Users.Select(user => Read(secret, user)).OfType<OwnLogin>()];

    /// <summary>Reads a user's passwords from the Secret; null if it has none for that user.</summary>
    public static OwnLogin? Read(V1Secret? secret, string user)
    {
        var given = CredentialKeys.PasswordOf(user).Read(secret);
        if ((CredentialKeys.LoginOf(user).Read(secret) ?? given) is not { } inUse)
        {
            return null;
        }

        var hashes = CredentialKeys.AclFile.ReadLine(secret, $"user {user} ") is [var found] ? found.LoginWords : [];

        // Someone edited ROLE-login instead of ROLE-password, so use the password that the ACL file accepts.
        if (given is not null && !hashes.Contains(ClientUsers.Hash(inUse)) && hashes.Contains(ClientUsers.Hash(given)))
        {
            inUse = given;
        }

        var isUsable = given == inUse || IsUsable(given);
        var count = CredentialKeys.Replacements.Read(secret)?.FirstOrDefault(count => count.User == user)?.Count;
        var login = new OwnLogin(user, isUsable ? given! : inUse, inUse) { InFile = hashes, IsRefused = !isUsable };
        return login with { Replacements = count ?? (login.IsBeingReplaced ? 0 : null) };
    }

    /// <summary>Advances a rotation: first the desired password comes into use, then all others are dropped.</summary>
    public OwnLogin Advance() => Wanted == InUse
        ? this with { InFile = [] }
        : this with { InUse = Wanted, InFile = Accepted, Replacements = Replacements + 1 };

    /// <summary>Returns the user name, without the passwords.</summary>
    public override string ToString() => User;

    /// <summary>Whether a key of the Secret holds a password of one of these users.</summary>
    public static bool IsKey(string key) =>
        Users.Any(user => key == CredentialKeys.PasswordOf(user).Name || key == CredentialKeys.LoginOf(user).Name);

    /// <summary>Whether a password can be written to redis.conf without quotes, as the scripts do.</summary>
    static bool IsUsable(string? password) => password is { Length: > 0 and <= MaxLength }
        && password.All(letter => letter is > ' ' and <= '~' and not ('"' or '\''));
}
