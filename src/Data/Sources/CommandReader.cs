namespace Slotwise.Data.Sources;

/// <summary>Splits a replication stream into commands. No length in it decides what is allocated.</summary>
/// <param name="offset">Where the link's stream stands.</param>
sealed class CommandReader(ReplicationLink link, long offset)
{
    /// <summary>Beyond this many bytes of a command, only arguments that may be keys are held.</summary>
    const int LongestWhole = 1 << 20;
    const int LongestKey = 1 << 10;
    const int MostHeld = 4 << 20;

    readonly byte[] _buffer = new byte[64 << 10];
    int _at;
    int _end;

    /// <summary>Of the end of the last command.</summary>
    public long Offset { get; private set; } = offset;

    public bool HasMore => Offset < link.Received;

    public StreamCommand Read()
    {
        var (count, arguments, held) = (ReadLength('*'), new List<byte[]?>(), 0L);
        for (var index = 0; index < count; index++)
        {
            var length = ReadLength('$');
            var isValue = index % 2 == 0 && arguments is [{ } first, ..] && Ascii.EqualsIgnoreCase(first, "MSET"u8);
            var isHeld = held + length <= (length <= LongestKey && !isValue ? MostHeld : LongestWhole);
            var argument = Take(length, isHeld ? new byte[length] : null);
            Take("\r\n".Length, into: null);
            if ((held += (argument?.Length ?? 0) + 32) <= MostHeld)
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
        link.Break(new(Failure.SourceRefused, "the source's stream is not that of Redis: deny its user PSYNC"));
        return link.End!;
    }

    long ReadLength(char kind)
    {
        var length = Next() == kind ? 0L : throw Broken();
        for (byte digit; (digit = Next()) != '\r';)
        {
            length = char.IsAsciiDigit((char)digit) && length < 1L << 40 ? (length * 10) + digit - '0' : throw Broken();
        }

        Next();
        return length;
    }

    byte Next()
    {
        Fill();
        Offset++;
        return _buffer[_at++];
    }

    byte[]? Take(long length, byte[]? into)
    {
        for (var done = 0L; done < length;)
        {
            Fill();
            var count = (int)Math.Min(length - done, _end - _at);
            if (into is not null)
            {
                _buffer.AsSpan(_at, count).CopyTo(into.AsSpan((int)done));
            }

            (_at, done, Offset) = (_at + count, done + count, Offset + count);
        }

        return into;
    }

    void Fill() => (_at, _end) = _at == _end ? (0, link.ReadStream(_buffer)) : (_at, _end);
}

/// <param name="Arguments">With the name. Null stands for one that was too long, and the last may be missing.</param>
/// <param name="Count">How many arguments it had.</param>
/// <param name="Offset">Of its end.</param>
sealed record StreamCommand(string Name, List<byte[]?> Arguments, long Count, long Offset)
{
    public bool IsWhole => Arguments.Count == Count && !Arguments.Contains(null);

    public string Word(int index) =>
        Encoding.ASCII.GetString(Arguments.ElementAtOrDefault(index) ?? []).ToUpperInvariant();

    public int? Number(int index) => int.TryParse(Arguments.ElementAtOrDefault(index), out var number) ? number : null;
}
