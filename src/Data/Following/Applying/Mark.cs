namespace Slotwise.Data.Following.Applying;

/// <summary>A slot's replication position: it has exactly the source's writes up to this offset.</summary>
/// <param name="Text">The value stored in the target. A trailing question mark makes the mark invalid.</param>
/// <param name="Database">The database that the stream has selected at the offset.</param>
/// <param name="Choice">The <see cref="KeyChoice.Id"/> of the key selection that the slot holds.</param>
sealed record Mark(string Text, string History, long Offset, int Database, string? Choice = null)
{
    /// <summary>The database of an offset that was not read from the stream. Streaming cannot resume there.</summary>
    public const int UnknownDatabase = -1;

    /// <summary>The offset stored in <see cref="Text"/>. A checkpoint may advance <see cref="Offset"/> only.</summary>
    public long WrittenOffset { get; } = Offset;

    public bool IsProof => Text is [.., not '?'];

    public static Mark At(string history, long offset, int database, string? choice) =>
        new($"{history} {offset} {database} {choice}".TrimEnd(), history, offset, database, choice);

    /// <summary>Returns a unique invalid mark for a slot being copied, so only that copy can replace it.</summary>
    public static Mark Copying(string history) => Parse($"{history} {Random.Shared.Next()} 0?");

    public static Mark Parse(string text) =>
        text.TrimEnd('?').Split(' ') is [var history, var first, var second, .. var rest]
        && long.TryParse(first, out var offset) && int.TryParse(second, out var database)
            ? new(text, history, offset, database, rest.FirstOrDefault())
            : new(text, "", 0, 0);
}
