namespace Slotwise.Entities.Validation;

/// <summary>
/// Rejects a memory limit that Kubernetes accepts, but that is too small for any server. The schema cannot do that,
/// because it treats all entries of the map alike.
/// </summary>
static class ResourceRules
{
    const long MinMemory = 1 << 20;

    public static IEnumerable<FieldError> Check(string field, V1ResourceRequirements? resources)
    {
        var memory = resources?.Limits?.GetValueOrDefault("memory") ?? default;
        if (memory.Amount is > 0 and < MinMemory)
        {
            yield return new FieldError(
                $"{field}.limits.memory",
                memory.ToString(),
                "is less than 1Mi, with which no server starts: write the unit, such as 512Mi (a small m means thousandths of a byte)");
        }
    }
}
