namespace Slotwise.EndToEnd.Endurance;

/// <summary>A fault or a change, and what docs/availability.md lets a client notice of it.</summary>
sealed record Disturbance(string Name, Func<Task> ActAsync)
{
    public bool MayFailCommands { get; init; }

    /// <summary>For how long a master may have acknowledged writes that it could not replicate.</summary>
    public int UnreplicatedSeconds { get; init; }
}
