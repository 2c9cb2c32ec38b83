namespace Slotwise.Entities;

/// <summary>An ACL user of the servers.</summary>
public sealed record RedisClusterUser
{
    /// <summary>
    /// The user name. The prefix slotwise- is reserved for the operator, and spec.auth configures the default user.
    /// </summary>
    [StringLength(63, MinimumLength = 1)]
    [RegularExpression(
        "^[a-zA-Z0-9]([a-zA-Z0-9._-]*[a-zA-Z0-9])?$",
        ErrorMessage = "must consist of letters and digits, with dots, underscores or hyphens only between them")]
    public required string Name { get; init; }

    /// <summary>
    /// Whether the operator generates the user's password. It is stored in the Secret NAME-auth-USER, with the keys
    /// username and password. Delete that Secret to rotate the password.
    /// </summary>
    public bool? GeneratePassword { get; init; }

    /// <summary>
    /// The Secrets with the user's passwords, all of which are valid. At least one is needed without generatePassword.
    /// When a Secret changes, the old password is accepted for auth.gracePeriod.
    /// </summary>
    [MaxEntries(4)]
    [ListMap("name", "key")]
    public IReadOnlyList<SecretKeyReference> PasswordSecrets { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The user's ACL rules, on one line in ACL SETUSER syntax, such as "~orders:* &amp;orders:* +@read +@write
    /// -@dangerous". Omit passwords, on and off. The rules are tested on one server first: if it rejects them, no
    /// server is changed.
    /// </summary>
    [StringLength(4096)]
    [RegularExpression("^[^\\x00-\\x1f]*[\\r\\n]*$", ErrorMessage = "must be one line: in YAML, write >- and not |")]
    public string Rules { get; init => field = value ?? field; } = "";

    /// <summary>
    /// Whether the user gets a Secret like NAME-binding, named NAME-binding-USER. It has the generated password, or
    /// else the first of passwordSecrets. If the user name has capitals, dots or underscores, USER in its Secrets'
    /// names uses lower-case letters and hyphens instead, and ends with a hash.
    /// </summary>
    public bool? Binding { get; init; }
}
