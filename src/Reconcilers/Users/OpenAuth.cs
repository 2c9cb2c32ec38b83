namespace Slotwise.Reconcilers.Users;

/// <summary>An <c>auth</c> that looks as if it asked for a password, and switches the password off.</summary>
public static class OpenAuth
{
    /// <summary>What holds for every <c>auth</c> that is not enabled.</summary>
    public const string Plain = "clients need no password, as spec.auth.enabled is false";

    public const string Remedy = "set spec.auth.enabled to true if clients shall need the password";

    /// <summary>
    /// What such an <c>auth</c> does; null for any other. A grace period of the default length cannot be told from
    /// none, as the API server fills the default in.
    /// </summary>
    public static string? Explain(RedisClusterSpec spec) => spec.Auth switch
    {
        { Enabled: false, PasswordSecret: { } secret } => Explain($"passwordSecret names Secret {secret.Name}"),
        { Enabled: false, GracePeriod: var period } when period != new RedisClusterAuth().GracePeriod =>
            Explain($"gracePeriod is {period}"),
        _ => null,
    };

    static string Explain(string setting) => $"spec.auth switches the password off although its {setting}: "
        + "without enabled: true, clients need no password, and may read and delete all keys";
}
