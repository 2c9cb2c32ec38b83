namespace Slotwise.Entities.Validation;

/// <summary>Validates the fields of <c>spec.restoreFrom</c> that select the data to restore.</summary>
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

        if (source.Time is { } time && RestoreTime.FindError(time) is { } mistake)
        {
            yield return new("spec.restoreFrom.time", time, mistake);
        }

        foreach (var error in CheckPatterns("spec.restoreFrom.keys", source.Keys))
        {
            yield return error;
        }
    }

    public static IEnumerable<FieldError> CheckPatterns(string field, IReadOnlyList<string>? patterns) =>
        from one in (patterns ?? []).Index()
        where one.Item is not { Length: > 0 and <= MaxPatternLength }
        select new FieldError(
            $"{field}[{one.Index}]",
            string.Concat(one.Item?.Take(40) ?? []),
            $"must have 1 to {MaxPatternLength} characters, as in cart:*: correct or remove it");
}
