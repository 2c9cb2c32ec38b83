namespace Slotwise.Data.Following.Translating;

/// <summary>One change to keys of one slot.</summary>
/// <param name="Offset">The source's offset after the change.</param>
abstract record Change(long Offset, byte[][] Keys)
{
    public int Slot => SlotHash.Of(Keys[0]);

    /// <summary>A command that has the same result on the cluster as on the source.</summary>
    public sealed record Replayed(long Offset, byte[][] Keys, RedisArgument[] Command, Effects Effects)
        : Change(Offset, Keys);

    public sealed record Deleted(long Offset, byte[] Key) : Change(Offset, [Key]);

    /// <summary>The pop of a cross-slot list move. The <see cref="Pushed"/> at its offset gets the element.</summary>
    public sealed record Popped(long Offset, byte[] Key, string Command) : Change(Offset, [Key])
    {
        /// <summary>
        /// The largest popped element, in bytes, that is passed on to the push of a cross-slot list move. For a longer
        /// one, the destination list is re-read from the source.
        /// </summary>
        public int MaxElementBytes { get; init; }
    }

    /// <summary>The push of a cross-slot list move. The element is not in the stream, but comes from the pop.</summary>
    /// <param name="Start">The source's offset before the change.</param>
    /// <param name="Database">The database that the stream has selected at <paramref name="Start"/>.</param>
    public sealed record Pushed(long Offset, byte[] Key, string Command, long Start, int Database)
        : Change(Offset, [Key]);

    /// <summary>A key whose command cannot be replayed, so the key must be re-read from the source.</summary>
    public sealed record Reread(long Offset, byte[] Key) : Change(Offset, [Key]);

    /// <summary>A command that sets a key to the value that was re-read from the source at the offset.</summary>
    public sealed record Copied(long Offset, byte[] Key, RedisArgument[] Command, Effects Effects)
        : Change(Offset, [Key]);

    /// <summary>A key that no longer existed when it was re-read from the source at the offset.</summary>
    public sealed record Missing(long Offset, byte[] Key) : Change(Offset, [Key]);
}

/// <summary>
/// What a command may do besides changing a value. apply.lua needs these flags, and defines the same numbers, because
/// the target's clock may expire a key that the source is still using.
/// </summary>
[Flags]
enum Effects
{
    None = 0,

    /// <summary>The command overwrites or deletes the key, so its previous value does not affect the result.</summary>
    Replaces = 1,
    SetsTtl = 2,
    SetsFieldTtls = 4,
}
