namespace Slotwise.Tools.Restores;

/// <summary>
/// Asks for a confirmation if <c>slotwise restore</c> names no backup or time. That may be an oversight, and restoring
/// the default, the newest backup, brings back keys that were deleted since.
/// </summary>
public static class DefaultSourceQuestion
{
    /// <summary>Prints what the restore will change, and throws if the user declines it.</summary>
    /// <param name="ask">Asks the user; null if there is no terminal, or the restore is approved already.</param>
    public static async Task ConfirmAsync(RedisRestoreSpec spec, TextWriter errors, Func<string, Task<bool>>? ask)
    {
        var keys = spec is { Keys: null, Slots: null, Except: null } ? "every key" : "every chosen key";
        var notice = $"No source is named, so {spec.Cluster} gets {keys} of its newest backup that it lacks now, "
            + "including keys that were deleted since. Existing keys stay. --dry-run only counts them.";
        errors.WriteLine(TextLayout.Wrap(notice, TextLayout.ErrorWidth));
        if (ask is not null && !await ask("Restore them?"))
        {
            throw new UserErrorException("nothing was restored: name a source with --backup, --id or --time");
        }
    }
}
