namespace Slotwise.Redis;

public static class HistoryTime
{
    /// <summary>Formats a time as users write it in the field <c>time</c>.</summary>
    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static string Format(long second) => Format(Of(second));

    public static DateTimeOffset Of(long second) => DateTimeOffset.FromUnixTimeSeconds(second);
}
