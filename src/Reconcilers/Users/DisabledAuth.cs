namespace Slotwise.Reconcilers.Users;

/// <summary>Warns of a <c>spec.auth</c> that seems to configure a password, but is not enabled.</summary>
public static class DisabledAuth
{
    /// <summary>The general message for a <c>spec.auth</c> that is not enabled.</summary>
    public const string DefaultMessage = "clients need no password, as spec.auth.enabled is false";

    public const string Remedy = "set spec.auth.enabled to true if clients shall need the password";

    /// <summary>
    /// Returns a warning if <c>spec.auth</c> is disabled but has a password Secret or a grace period; otherwise null. A
    /// grace period of the default length is ignored, as the API server fills that default in.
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
