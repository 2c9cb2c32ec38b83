using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>Compares search index names before keys move. The observation has only each server's index count.</summary>
static class IndexComparison
{
    static readonly TimeSpan CompareAgainAfter = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns an outcome that blocks a slot move if the target may lack a search index that the source has; else null.
    /// </summary>
    public static async Task<StepOutcome?> RefuseAsync(MoveSlots move, StepContext context, CancellationToken token)
    {
        if (move is not { MissingIndexRefusal: { } refusal, Method: not SlotMoveMethod.RedisTask })
        {
            return null;
        }

        if (await ListAsync(move.Source) is not { } needed || await ListAsync(move.Target) is not { } present)
        {
            return StepOutcome.Skipped($"{move.Source} or {move.Target} was replaced");
        }

        var message = $"{refusal.Message}. The first missing index is ";
        return needed.Except(present).Order(StringComparer.Ordinal).FirstOrDefault() is { } index
            ? StepOutcome.Refused(message + index, refusal.Reason) with { RetryAfter = CompareAgainAfter }
            : null;

        async Task<IReadOnlyList<string>?> ListAsync(MemberReference member) =>
            await context.QueryWithPermissionAsync(member.Server, ModuleCommands.SearchIndexes, token) is { } reply
                ? ModuleCommands.SearchIndexes.Read(reply)
                : null;
    }
}
