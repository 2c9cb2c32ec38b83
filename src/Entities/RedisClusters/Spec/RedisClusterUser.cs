namespace Slotwise.Entities;

/// <summary>An ACL user of the servers.</summary>
public sealed record RedisClusterUser
{
    /// <summary>The user's name. Names that begin with slotwise- are the operator's own, and the user default is that of spec.auth.</summary>
    [StringLength(63, MinimumLength = 1)]
    [RegularExpression("^[a-zA-Z0-9]([a-zA-Z0-9._-]*[a-zA-Z0-9])?$")]
    public required string Name { get; init; }

    /// <summary>
    /// Where the user's passwords are, at least one. Each of them is valid. Where the content of a Secret changes, the old password is accepted for auth.gracePeriod.
    /// </summary>
    [MaxEntries(4)]
    [ListMap("name", "key")]
    public IReadOnlyList<SecretKeyReference> PasswordSecrets { get; init => field = value ?? []; } = [];

    /// <summary>
    /// What the user may do, in one line as ACL SETUSER takes it, such as "~orders:* &amp;orders:* +@read +@write -@dangerous"; without passwords and without on and off. A server
    /// tries it first: what it refuses is changed nowhere.
    /// </summary>
    [StringLength(4096)]
    [RegularExpression("^[^\\x00-\\x1f]*[\\r\\n]*$")]
    public string Rules { get; init => field = value ?? field; } = "";

    /// <summary>
    /// Whether the user gets a Secret like NAME-binding, with its name and its first password: NAME-binding-USER. For a
    /// user's name with capitals, dots or underscores, the Secret's name has small letters and hyphens, and a hash.
    /// </summary>
    public bool? Binding { get; init; }
}
