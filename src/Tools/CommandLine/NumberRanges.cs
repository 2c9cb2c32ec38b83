namespace Slotwise.Tools.CommandLine;

static class NumberRanges
{
    /// <summary>Rejects values out of range, and non-integers, whose default error would name a .NET type.</summary>
    public static Option<T> Within<T>(this Option<T> option, int min, int max, string? range = null)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens is not [{ Value: var text }])
            {
                return;
            }

            var isNumber = int.TryParse(text, CultureInfo.InvariantCulture, out var value);
            if (!isNumber || value < min || value > max)
            {
                result.AddError(
                    $"{option.Name} {text}: must be "
                    + $"{(isNumber ? "" : "a whole number, ")}{range ?? $"{min} to {max}"}");
            }
        });
        return option;
    }
}
