namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Grants the operator's ACL user the commands, such as CLIENT PAUSE, that it lacks on a server that an earlier release
/// has started.
/// </summary>
static class GuardPermissions
{
    public static async Task GrantAsync(Func<RedisCommand, Task<IReadOnlyList<RespValue>?>> send)
    {
        // Under the operator's first release, its ACL user may not modify itself, but may reload the ACL file.
        var allow = ServerCommands.AclSetUser(Credentials.OperatorUser, Credentials.GuardRules.Split(' '));
        if (await send(allow) is [{ IsError: true }])
        {
            await send(ServerCommands.AclLoad);
        }
    }
}
