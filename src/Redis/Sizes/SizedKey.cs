namespace Slotwise.Redis.Sizes;

/// <summary>A key, and the bytes of memory that it uses on its master.</summary>
public readonly record struct SizedKey(byte[] Name, long Bytes)
{
    /// <summary>Redis' migration jobs send a collection of up to this many elements as one dump.</summary>
    const int MaxElementsOfDump = 512;

    /// <summary>Migration jobs send a larger collection in commands of this many elements.</summary>
    const int ElementsPerCommand = 64;

    /// <summary>The reply to TYPE; null if the server was not asked.</summary>
    public string? Type { get; init; }

    /// <summary>The number of a collection's elements; 0 if it is unknown.</summary>
    public long Elements { get; init; }

    /// <summary>The least memory that each element takes for pointers, which a dump does not contain.</summary>
    public int ElementOverhead { get; init; }

    public int Slot => SlotHash.Of(Name);

    /// <summary>An upper bound for the size of the key's dump, which MIGRATE sends.</summary>
    public long DumpBytes => Math.Max(Bytes / 4, Bytes - (Elements * ElementOverhead));

    /// <summary>The largest part of the key that a migration job sends in one command.</summary>
    public long CommandBytes => Elements > MaxElementsOfDump ? Bytes / Elements * ElementsPerCommand : Bytes;

    /// <summary>Names the key and its size, in the form that <see cref="KeyText.Redact"/> recognizes.</summary>
    public override string ToString() =>
        $"slot {Slot} has a key of {ByteText.Of(Bytes)} {KeyText.FormatNames([KeyText.Quote(Name, 100)], isAll: true)}";
}
