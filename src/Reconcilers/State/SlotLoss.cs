namespace Slotwise.Reconcilers.State;

/// <summary>The slots of the losses that one alert is about, as one word: <c>SECONDS/SLOTS</c>.</summary>
/// <param name="Since">The first of these losses.</param>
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
