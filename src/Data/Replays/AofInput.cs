using Slotwise.Data.Rdb;

namespace Slotwise.Data.Replays;

/// <summary>
/// Parses the commands of an append-only file. It is stricter than a server, so that both see the same commands. It
/// shares its buffer with the reader of the file's RDB preamble.
/// </summary>
sealed class AofInput(RdbInput input)
{
    public const int MaxNameLength = 64;

    const int ChunkSize = 16 << 10;
    const string Repair = "Copy it again, or drop its end: run redis-check-aof --fix on a copy";

    /// <summary>The file position at which the current command begins.</summary>
    public long Start { get; private set; }

    public static TransferException Truncated(string inWhat, long at) =>
        new(Failure.BadFile, $"the append-only file is cut short, in the {inWhat} at byte {at:N0}. {Repair}");

    /// <summary>Advances to the next command, skipping AOF annotations such as timestamps.</summary>
    /// <returns>The command's number of words, including its name, or null at the end of the file.</returns>
    public int? NextCommand()
    {
        for (Start = input.Position; input.Peek(1) is [(byte)'#']; Start = input.Position)
        {
            while (Take(1)[0] != '\n')
            {
                // Skip the rest of the line.
            }
        }

        return input.Peek(1).IsEmpty ? null
            : ReadLength(RespType.Array) is > 0 and <= int.MaxValue and var count ? (int)count
            : throw Damaged();
    }

    /// <summary>Reads a command name as uppercase. It rejects a zero byte, where a server would truncate it.</summary>
    public Span<char> ReadName(Span<char> buffer)
    {
        var length = ReadLength(RespType.BulkString);
        var word = ToName(length <= MaxNameLength ? Take((int)length) : [], buffer);
        if (word.IsEmpty)
        {
            throw Damaged();
        }

        ReadLineEnd();
        return word;
    }

    /// <summary>
    /// Copies, in one write, the next buffered commands that are complete and need no rewriting. Nearly all commands
    /// qualify, and parsing them word by word would take a quarter of the time that a server needs to run them.
    /// </summary>
    /// <returns>The number of commands copied.</returns>
    public int CopyOrdinary(Stream to, Span<char> buffer)
    {
        var rest = input.Buffered;
        var count = 0;
        for (; MeasureOrdinary(rest, buffer) is > 0 and var length; count++)
        {
            rest = rest[length..];
        }

        to.Write(input.Take(input.Buffered.Length - rest.Length));
        return count;
    }

    /// <summary>Reads an argument into memory.</summary>
    public byte[] ReadArgument()
    {
        var length = ReadLength(RespType.BulkString);
        var argument = length <= RdbInput.MaxBuffered
            ? new byte[length]
            : throw TransferException.Damaged($"has a key or an option of over {ByteText.Of(RdbInput.MaxBuffered)}");
        for (var at = 0; at < argument.Length; at += ChunkSize)
        {
            Take(Math.Min(argument.Length - at, ChunkSize)).CopyTo(argument.AsSpan(at));
        }

        ReadLineEnd();
        return argument;
    }

    /// <summary>Copies arguments unchanged, or skips them if there is no destination.</summary>
    public void CopyArguments(int count, Stream? to)
    {
        input.Echo = to;
        for (; count > 0; count--)
        {
            for (var left = ReadLength(RespType.BulkString); left > 0; left -= ChunkSize)
            {
                Take((int)Math.Min(left, ChunkSize));
            }

            ReadLineEnd();
        }

        input.Echo = null;
    }

    /// <summary>Converts a command name to uppercase. Returns an empty span if the name is invalid.</summary>
    static Span<char> ToName(ReadOnlySpan<byte> word, Span<char> buffer)
    {
        if (word.Length > MaxNameLength || word.ContainsAnyExceptInRange((byte)'!', (byte)'~'))
        {
            return [];
        }

        Ascii.ToUpper(word, buffer, out var written);
        return buffer[..written];
    }

    /// <summary>Measures the first command in the buffer, if a replay can forward it without rewriting it.</summary>
    /// <returns>Its length in bytes, or 0 if it is incomplete, invalid or needs special handling.</returns>
    static int MeasureOrdinary(ReadOnlySpan<byte> bytes, Span<char> buffer)
    {
        if (!RespLine.TryRead(bytes, RespLine.MaxHeaderLength, out var head)
            || head is not { Type: RespType.Array, Count: > 0 })
        {
            return 0;
        }

        var rest = bytes[head.Length..];
        var kind = AofCommands.Kind.Forbidden;
        for (var index = 0; index < head.Count; index++)
        {
            if (!RespLine.TryRead(rest, RespLine.MaxHeaderLength, out var line)
                || line is not { Type: RespType.BulkString, Count: >= 0 }
                || line.Count > rest.Length - line.Length)
            {
                return 0;
            }

            var word = rest.Slice(line.Length, (int)line.Count);
            kind = index == 0 && ToName(word, buffer) is [_, ..] name ? AofCommands.KindOf(name) : kind;
            if (rest[(line.Length + word.Length)..] is not [(byte)'\r', (byte)'\n', .. var after]
                || !IsOrdinary(kind, word))
            {
                return 0;
            }

            rest = after;
        }

        return bytes.Length - rest.Length;
    }

    static bool IsOrdinary(AofCommands.Kind kind, ReadOnlySpan<byte> word) =>
        kind == AofCommands.Kind.Ordinary
            || (kind == AofCommands.Kind.AddsToStream && !AofCommands.NamesProducer(word));

    long ReadLength(RespType type)
    {
        var next = input.Peek(RespLine.MaxHeaderLength);
        if (!RespLine.TryRead(next, RespLine.MaxHeaderLength, out var line))
        {
            throw Truncated("command", Start);
        }

        input.Take(line.Length);
        return line.Type == type && line.Count >= 0 ? line.Count : throw Damaged();
    }

    void ReadLineEnd()
    {
        if (Take(RespLine.EndLength) is not [(byte)'\r', (byte)'\n'])
        {
            throw Damaged();
        }
    }

    ReadOnlySpan<byte> Take(int count) =>
        input.TakeUpTo(count) is var bytes && bytes.Length == count ? bytes : throw Truncated("command", Start);

    TransferException Damaged() =>
        new(Failure.BadFile, $"the append-only file has no valid command at byte {Start:N0}. {Repair}");
}
