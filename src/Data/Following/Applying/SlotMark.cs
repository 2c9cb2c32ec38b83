namespace Slotwise.Data.Following.Applying;

/// <summary>A slot's replication position: it has exactly the source's writes up to this offset.</summary>
/// <param name="Text">The value stored in the target. A trailing question mark makes the mark invalid.</param>
/// <param name="Database">The database that the stream has selected at the offset.</param>
/// <param name="Choice">The <see cref="KeyChoice.Id"/> of the key selection that the slot holds.</param>
sealed record SlotMark(string Text, string ReplicationId, long Offset, int Database, string? Choice = null)
{
    /// <summary>The database of an offset that was not read from the stream. Streaming cannot resume there.</summary>
    public const int UnknownDatabase = -1;

    /// <summary>
    /// The offset as stored in the slot's own key. <c>Offset</c> may be later, if a checkpoint has since recorded that
    /// the slot had no changes.
    /// </summary>
    public long WrittenOffset { get; } = Offset;

    public bool IsValid => Text is [.., not '?'];

    public static SlotMark At(string replicationId, long offset, int database, string? choice) =>
        new($"{replicationId} {offset} {database} {choice}".TrimEnd(), replicationId, offset, database, choice);

    /// <summary>
    /// Returns the placeholder that is stored instead of a slot's replication position during a full copy. It is
    /// invalid, so no stream resumes from it, and unique, so only that copy can replace it.
    /// </summary>
    public static SlotMark Copying(string replicationId) => Parse($"{replicationId} {Random.Shared.Next()} 0?");

    public static SlotMark Parse(string text) =>
        text.TrimEnd('?').Split(' ') is [var replicationId, var first, var second, .. var rest]
        && long.TryParse(first, out var offset) && int.TryParse(second, out var database)
            ? new(text, replicationId, offset, database, rest.FirstOrDefault())
            : new(text, "", 0, 0);
}
