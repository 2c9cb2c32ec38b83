namespace Slotwise.Data.Sources;

/// <summary>Parses a replication stream into commands, in bounded memory whatever lengths it claims.</summary>
/// <param name="offset">The link's current replication offset.</param>
sealed class CommandReader(ReplicationLink link, long offset)
{
    /// <summary>Beyond this many bytes of a command, only arguments that may be keys are kept in memory.</summary>
    const int MaxCompleteBytes = 1 << 20;
    const int MaxKeyLength = 1 << 10;
    const int MaxBufferedBytes = 4 << 20;
    const int BytesPerArgument = 32;

    /// <summary>A sanity limit: no server sends a length of more than ten terabytes.</summary>
    const long MaxCount = 10L << 40;

    readonly RespInput _input = new(link.ReadStream, bufferSize: 64 << 10);

    /// <summary>The replication offset at the end of the last command.</summary>
    public long Offset => offset + _input.Position;

    public bool HasMore => Offset < link.Received;

    public StreamCommand Read()
    {
        var count = ReadCount(RespType.Array);
        var arguments = new List<byte[]?>();
        var held = 0L;
        for (var index = 0; index < count; index++)
        {
            var length = ReadCount(RespType.BulkString);
            var isValue = index % 2 == 0 && arguments is [{ } first, ..] && Ascii.EqualsIgnoreCase(first, "MSET"u8);
            var isHeld = held + length <= (length <= MaxKeyLength && !isValue ? MaxBufferedBytes : MaxCompleteBytes);
            var argument = isHeld ? new byte[length] : null;
            _input.ReadBlob(length, argument);
            held += (argument?.Length ?? 0) + BytesPerArgument;
            if (held <= MaxBufferedBytes)
            {
                arguments.Add(argument);
            }
        }

        return arguments is [{ } name, ..]
            ? new StreamCommand(Encoding.ASCII.GetString(name).ToUpperInvariant(), arguments, count, Offset)
            : throw Broken();
    }

    TransferException Broken()
    {
        link.Abort(new(Failure.SourceRefused, "the source's stream is invalid: deny PSYNC to its user"));
        return link.CloseReason!;
    }

    long ReadCount(RespType type)
    {
        var line = _input.ReadLine();
        return line.Type == type && line.Count is >= 0 and <= MaxCount ? line.Count : throw Broken();
    }
}

/// <param name="Arguments">The name and arguments. Oversized ones are null, and trailing ones may be missing.</param>
/// <param name="Count">The original number of arguments.</param>
/// <param name="Offset">The replication offset at the end of the command.</param>
sealed record StreamCommand(string Name, List<byte[]?> Arguments, long Count, long Offset)
{
    public bool IsComplete => Arguments.Count == Count && !Arguments.Contains(null);

    public string Word(int index) =>
        Encoding.ASCII.GetString(Arguments.ElementAtOrDefault(index) ?? []).ToUpperInvariant();

    public int? Number(int index) => int.TryParse(Arguments.ElementAtOrDefault(index), out var number) ? number : null;
}
