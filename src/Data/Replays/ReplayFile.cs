using System.Text.Unicode;
using Slotwise.Data.Rdb;
using static Slotwise.Data.Replays.AofCommands;

namespace Slotwise.Data.Replays;

/// <summary>Writes the one append-only file that a temporary server loads, and checks all that goes into it.</summary>
/// <param name="version">The server's.</param>
sealed class ReplayFile(Stream to, RdbVersion version)
{
    /// <summary>The latest expiry that Redis takes for a field.</summary>
    const string Distant = "70368744177663";

    bool _hasParts;

    /// <summary>Where the transaction begins that has not ended yet.</summary>
    long? _transaction;

    public bool NeedsClusterMode { get; private set; }

    /// <summary>The modules whose data outside of keys was left out.</summary>
    public SortedSet<string> ModuleData { get; } = new(StringComparer.Ordinal);

    /// <summary>Of all that was added.</summary>
    public ulong Checksum { get; private set; }

    /// <summary>Adds commands that begin in database 0. The first part may have an RDB file before those.</summary>
    /// <returns>How many commands the part has.</returns>
    public long Add(Stream part)
    {
        var input = new RdbInput(part) { IsAppendOnly = true };
        if (!_hasParts && RdbVersion.Of(input.Peek(RdbVersion.HeaderLength)) is not null)
        {
            AddPreamble(input);
        }

        _hasParts = true;
        WriteCommand("SELECT", "0");
        var commands = new AofInput(input);
        Span<char> buffer = stackalloc char[AofInput.LongestWord];
        var count = 0L;
        for (; commands.NextCommand() is { } words; count++)
        {
            AddCommand(commands, words, buffer);
            count += commands.CopyOrdinary(to, buffer);
        }

        if (_transaction is { } start)
        {
            throw AofInput.CutShort("transaction", start);
        }

        Checksum = (Checksum * 31) + input.ChecksumSoFar();
        return count;
    }

    /// <summary>The server saves and ends while it still loads. So no key expires, and it never serves.</summary>
    public void End()
    {
        WriteCommand("SAVE");
        WriteCommand("SHUTDOWN", "NOSAVE", "NOW");
    }

    void AddPreamble(RdbInput input)
    {
        using var reader = new RdbReader(input);
        reader.OnModuleData = id => ModuleData.Add(RdbValues.NameOfModule(id));
        RdbConversion.Copy(reader, version, to);
    }

    void AddCommand(AofInput commands, int words, Span<char> buffer)
    {
        var name = commands.ReadWord(buffer);
        var isOfCluster = name is "CLUSTER" && words > 1;
        name = isOfCluster ? commands.ReadWord(buffer) : name;
        var arguments = words - (isOfCluster ? 2 : 1);
        switch (isOfCluster ? KindInCluster(name) : KindOf(name))
        {
            case Kind.Forbidden:
                throw new TransferException(
                    Failure.BadFile,
                    $"the file has {(isOfCluster ? "CLUSTER " : "")}{name} at byte {commands.Start:N0}, which no "
                    + "server writes into an append-only file: remove that command, or use another copy");
            case Kind.DefinesIndex:
                ModuleData.Add("search");
                commands.CopyArguments(arguments, to: null);
                return;
            case Kind.Idle:
                commands.CopyArguments(arguments, to: null);
                return;
            case Kind.LiftsFieldTtls when arguments > 1:
                AddPersist(commands, arguments);
                return;
            case Kind.BeginsTransaction:
                _transaction = commands.Start;
                break;
            case Kind.EndsTransaction:
                _transaction = null;
                break;
            case Kind.EmptiesSlots:
                NeedsClusterMode = true;
                break;
        }

        WriteCount(words);
        if (isOfCluster)
        {
            WriteWord("CLUSTER");
        }

        WriteWord(name);
        commands.CopyArguments(arguments, to);
    }

    /// <summary>Redis 8.8 ignores HPERSIST once the field's TTL has passed, even while it loads.</summary>
    void AddPersist(AofInput commands, int arguments)
    {
        using var held = new MemoryStream();
        using var holding = new Sink(bytes => held.Write(held.Length < RdbInput.LongestHeld
            ? bytes
            : throw TransferException.Damaged($"has an HPERSIST of over {ByteText.Of(RdbInput.LongestHeld)}")));
        commands.CopyArguments(1, holding);
        var keyLength = (int)held.Length;
        commands.CopyArguments(arguments - 1, holding);

        WriteCount(arguments + 2);
        WriteWord("HPEXPIREAT");
        to.Write(held.Written()[..keyLength]);
        WriteWord(Distant);
        to.Write(held.Written()[keyLength..]);

        WriteCount(arguments + 1);
        WriteWord("HPERSIST");
        to.Write(held.Written());
    }

    void WriteCommand(params ReadOnlySpan<string> words)
    {
        WriteCount(words.Length);
        foreach (var word in words)
        {
            WriteWord(word);
        }
    }

    void WriteCount(int words)
    {
        Span<byte> line = stackalloc byte[RespLine.LongestWithCount];
        Utf8.TryWrite(line, CultureInfo.InvariantCulture, $"*{words}\r\n", out var length);
        to.Write(line[..length]);
    }

    void WriteWord(ReadOnlySpan<char> word)
    {
        Span<byte> lines = stackalloc byte[RespLine.LongestWithCount + AofInput.LongestWord];
        Utf8.TryWrite(lines, CultureInfo.InvariantCulture, $"${word.Length}\r\n{word}\r\n", out var length);
        to.Write(lines[..length]);
    }
}
