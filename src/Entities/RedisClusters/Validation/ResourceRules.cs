namespace Slotwise.Entities.Validation;

/// <summary>A limit that Kubernetes takes and no server can run with. A schema cannot tell memory from the other entries of its map.</summary>
static class ResourceRules
{
    const long LeastMemory = 1 << 20;

    public static IEnumerable<FieldError> Check(string field, V1ResourceRequirements? resources)
    {
        var memory = resources?.Limits?.GetValueOrDefault("memory") ?? default;
        if (memory.Amount is > 0 and < LeastMemory)
        {
            yield return new FieldError(
                $"{field}.limits.memory",
                memory.ToString(),
                "is less than 1Mi, with which no server starts: write the unit, such as 512Mi (a small m means thousandths of a byte)");
        }
    }
}
