using System.IO.Hashing;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Following;

/// <summary>One change to keys of one slot. apply.lua explains the kinds.</summary>
/// <param name="Offset">The source's offset after the change.</param>
/// <param name="Command">Empty where the keys have to be read from the source instead.</param>
sealed record Change(string Kind, long Offset, byte[][] Keys, RedisArgument[] Command)
{
    /// <summary>Drops all notes of a slot.</summary>
    public static readonly Change Forget = new("forget", 0, [], []);

    public int Slot => SlotHash.Of(Keys[0]);

    public bool AddsNoValue => Command is [] || Command[0].Bytes.Span.SequenceEqual("UNLINK"u8);

    public static Change Owe(byte[] key, long offset) => new("", offset, [key], []);

    /// <summary>Owes every key that the slot has.</summary>
    public static Change Doubt(int slot) => new("doubt", 0, [], [slot]);

    public static string KindOfCopy(long? expiry, RdbValue? value) =>
        $"cr{(expiry is null ? "" : "t")}{(value is { HasFieldTtls: true } ? "f" : "")}";

    /// <summary>Positive, as the negative number stands for the key's fields.</summary>
    public static long Fingerprint(ReadOnlySpan<byte> key) => Math.Max(1, (long)(XxHash3.HashToUInt64(key) >> 1));

    public void WriteTo(List<RedisArgument> arguments)
    {
        arguments.AddRange(Kind, Offset, Keys.Length, Command.Length);
        foreach (var key in Keys)
        {
            arguments.AddRange(key, Fingerprint(key));
        }

        arguments.AddRange(Command);
    }
}
