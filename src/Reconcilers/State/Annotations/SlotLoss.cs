namespace Slotwise.Reconcilers.State;

/// <summary>The slots that lost keys in the incidents that one alert reports, as <c>SECONDS/SLOTS</c>.</summary>
/// <param name="Since">The time of the first of these losses.</param>
public sealed record SlotLoss(DateTimeOffset Since, SlotSet Slots)
{
    public static SlotLoss? Parse(string word)
    {
        try
        {
            return word.Split('/') is [var time, var slots] && uint.TryParse(time, out var seconds)
                ? new(DateTimeOffset.FromUnixTimeSeconds(seconds), SlotSet.Parse(slots))
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public override string ToString() => $"{Since.ToUnixTimeSeconds()}/{Slots}";
}
