namespace Slotwise.Reconcilers.Steps;

/// <summary>Grants <see cref="Credentials.GuardRules"/> on a server that an earlier release has started.</summary>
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
