namespace Slotwise.Redis;

/// <summary>
/// Temporarily grants the operator's user a command that the ACL file does not allow. Some are rarely needed, and a
/// server fails to start if the file names a command that it does not know, such as that of a missing module.
/// </summary>
public static class TemporaryPermissions
{
    public const string User = "slotwise-operator";

    public static RedisCommand Revoke { get; } = new("ACL", "SETUSER", User, "clearselectors");

    /// <summary>
    /// Builds the ACL SETUSER that temporarily grants these ACL rules to the operator's user, replacing any that an
    /// interrupted step left.
    /// </summary>
    public static RedisCommand Grant(string rules) => new("ACL", "SETUSER", User, "clearselectors", $"({rules})");

    /// <summary>Wraps a command in the ACL SETUSER commands that grant and revoke the permission for it.</summary>
    public static RedisCommand[] Wrap(RedisCommand query) =>
        [Grant($"+{query.Name.Replace(' ', '|')}"), query, Revoke];
}
