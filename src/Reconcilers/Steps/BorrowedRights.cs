using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Temporarily grants the operator's user a command that the ACL file cannot allow: servers of an earlier release run
/// with another file, and a server fails to start if the file names a command of a missing module.
/// </summary>
public static class BorrowedRights
{
    public static RedisCommand GiveBack { get; } = new("ACL", "SETUSER", Credentials.OperatorUser, "clearselectors");

    /// <summary>Builds the command that grants the rules, replacing any left by an interrupted step.</summary>
    public static RedisCommand Borrow(string rules) =>
        new("ACL", "SETUSER", Credentials.OperatorUser, "clearselectors", $"({rules})");

    /// <summary>Wraps a command in the ACL SETUSER commands that grant and revoke the permission for it.</summary>
    public static RedisCommand[] Around(RedisCommand question) =>
        [Borrow($"+{question.Name.Replace(' ', '|')}"), question, GiveBack];

    /// <summary>Runs a command with a temporary permission; null if another server has that address.</summary>
    public static async Task<RespValue?> AskWithBorrowedRightAsync(
        this StepContext context, ServerReference server, RedisCommand question, CancellationToken cancellationToken) =>
        (await context.ExecuteAsync(server, _ => null, Around(question), cancellationToken)).Replies?[1];
}
