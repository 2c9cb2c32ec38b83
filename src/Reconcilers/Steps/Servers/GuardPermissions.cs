namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Grants the operator's ACL user the commands, such as CLIENT PAUSE, that it lacks on a server that an earlier release
/// has started.
/// </summary>
static class GuardPermissions
{
    /// <summary>Sends commands that may be repeated, and sends them again if a permission had to be granted.</summary>
    public static async Task<IReadOnlyList<RespValue>?> SendAsync(
        Func<IReadOnlyList<RedisCommand>, Task<Answer>> send,
        IReadOnlyList<RedisCommand> commands)
    {
        var replies = (await send(commands)).Replies;
        if (replies?.Any(reply => reply.ErrorCode == "NOPERM") != true)
        {
            return replies;
        }

        await GrantAsync(async command => (await send([command])).Replies);
        return (await send(commands)).Replies;
    }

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
