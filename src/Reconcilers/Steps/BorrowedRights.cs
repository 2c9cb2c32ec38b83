using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// For the few questions that the ACL file cannot allow: servers of an earlier release run with another file, and no
/// server starts with a file that names the command of a missing module.
/// </summary>
public static class BorrowedRights
{
    public static RedisCommand GiveBack { get; } = new("ACL", "SETUSER", Credentials.OperatorUser, "clearselectors");

    /// <summary>It replaces what an interrupted step has not given back.</summary>
    public static RedisCommand Borrow(string rules) =>
        new("ACL", "SETUSER", Credentials.OperatorUser, "clearselectors", $"({rules})");

    /// <summary>The question, between commands that allow it and forbid it again.</summary>
    public static RedisCommand[] Around(RedisCommand question) =>
        [Borrow($"+{question.Name.Replace(' ', '|')}"), question, GiveBack];

    /// <summary>Null where another server answers at that address.</summary>
    public static async Task<RespValue?> AskWithBorrowedRightAsync(
        this StepContext context, ServerReference server, RedisCommand question, CancellationToken cancellationToken) =>
        (await context.ExecuteAsync(server, _ => null, Around(question), cancellationToken)).Replies?[1];
}
