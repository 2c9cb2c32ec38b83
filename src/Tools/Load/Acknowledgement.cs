namespace Slotwise.Tools.Load;

/// <summary>Records when and by which server (null if unknown) a numbered write was acknowledged.</summary>
readonly record struct Acknowledgement(long Number, DateTimeOffset At, RedisEndpoint? Server)
{
    public override string ToString() =>
        $"number {Number} was acknowledged at {At:HH:mm:ss.fff}{(Server is { } server ? $" by {server}" : "")}";
}

/// <summary>An acknowledged write that is missing.</summary>
sealed record LostWrite(string Key, int Slot, Acknowledgement Acknowledged);
