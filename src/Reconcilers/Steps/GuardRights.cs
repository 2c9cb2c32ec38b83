namespace Slotwise.Reconcilers.Steps;

/// <summary>A server that an earlier release has started refuses the commands with which guards hold writes.</summary>
static class GuardRights
{
    public static async Task GrantAsync(Func<RedisCommand, Task<IReadOnlyList<RespValue>?>> send)
    {
        // The user of release 1 cannot change itself, but can read the file again.
        var allow = ServerCommands.AclSetUser(Credentials.OperatorUser, Credentials.GuardRules.Split(' '));
        if (await send(allow) is [{ IsError: true }])
        {
            await send(ServerCommands.AclLoad);
        }
    }
}
