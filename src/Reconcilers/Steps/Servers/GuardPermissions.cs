namespace Slotwise.Reconcilers.Steps;

/// <summary>Grants <see cref="Credentials.GuardRules"/> on a server that an earlier release has started.</summary>
static class GuardPermissions
{
    public static async Task GrantAsync(Func<RedisCommand, Task<IReadOnlyList<RespValue>?>> send)
    {
        // The operator's ACL user of release 1 may not modify itself, but may reload the ACL file.
        var allow = ServerCommands.AclSetUser(Credentials.OperatorUser, Credentials.GuardRules.Split(' '));
        if (await send(allow) is [{ IsError: true }])
        {
            await send(ServerCommands.AclLoad);
        }
    }
}
