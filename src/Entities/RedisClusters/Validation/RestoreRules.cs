namespace Slotwise.Entities.Validation;

/// <summary>The rules for what <c>spec.restoreFrom</c> takes of its source.</summary>
static class RestoreRules
{
    const int MaxPatternLength = 256;

    public static IEnumerable<FieldError> Check(RedisClusterRestore source)
    {
        if (source is { StartEmptyIfNoBackup: true, Id: not "latest", Time: not RestoreTime.Latest })
        {
            yield return new(
                "spec.restoreFrom.startEmptyIfNoBackup", "true", "needs a store and the id or time latest: set both");
        }

        if (source.Time is { } time && RestoreTime.FindMistake(time) is { } mistake)
        {
            yield return new("spec.restoreFrom.time", time, mistake);
        }

        foreach (var (index, pattern) in (source.Keys ?? []).Index())
        {
            if (pattern is not { Length: > 0 and <= MaxPatternLength })
            {
                yield return new(
                    $"spec.restoreFrom.keys[{index}]",
                    string.Concat(pattern?.Take(40) ?? []),
                    $"must have 1 to {MaxPatternLength} characters, as in cart:*: correct or remove it");
            }
        }
    }
}
