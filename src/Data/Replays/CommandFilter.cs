using Slotwise.Data.Rdb;
using static Slotwise.Data.Replays.AofCommands;

namespace Slotwise.Data.Replays;

/// <summary>
/// Validates every command that is sent to a temporary server, and rewrites those that would have a different effect in
/// a replay than they originally had.
/// </summary>
sealed class CommandFilter(Stream to)
{
    /// <summary>The latest expiry time that Redis accepts for a hash field.</summary>
    const string MaxFieldExpiry = "70368744177663";

    /// <summary>
    /// A command with this many arguments is not wrapped in the script that logs the keys of failed commands, because
    /// Lua cannot pass on so many.
    /// </summary>
    const int MaxTracedArguments = 7000;

    static readonly byte[] Tracer = ReadTracer();

    /// <summary>The position at which the currently open transaction begins, or null.</summary>
    long? _transaction;

    /// <summary>
    /// Whether the commands are a replication stream, which must not contain scripts. MULTI and EXEC are removed from
    /// it, so that an error names the command that failed.
    /// </summary>
    public bool IsReplicationStream { get; init; }

    /// <summary>
    /// The names of commands to wrap in a Lua script that logs the key of each failed call, to find out which keys a
    /// replay got wrong.
    /// </summary>
    public IReadOnlyCollection<string> Traced { get; init; } = [];

    /// <summary>Called before a command that deletes the keys of slots, which only works in cluster mode.</summary>
    public Action OnEmptiedSlots { get; init; } = () => { };

    /// <summary>Called with the name and key of each command whose result depends on the time of its replay.</summary>
    public Action<string, byte[]> OnUntimed { get; init; } = (_, _) => { };

    /// <summary>The modules whose non-key data was skipped.</summary>
    public SortedSet<string> ModuleData { get; } = new(StringComparer.Ordinal);

    /// <summary>Validates and rewrites the remaining commands of an AOF or stream, and sends them for replay.</summary>
    /// <returns>The number of commands read.</returns>
    public long Add(RdbInput input)
    {
        var commands = new AofInput(input);
        Span<char> buffer = stackalloc char[AofInput.MaxNameLength];
        var count = 0L;
        for (; commands.NextCommand() is { } words; count++)
        {
            AddCommand(commands, words, buffer);
            count += Traced.Count == 0 ? commands.CopyOrdinary(to, buffer) : 0;
        }

        return _transaction is { } start ? throw AofInput.Truncated("transaction", start) : count;
    }

    static byte[] ReadTracer()
    {
        using var script = new StreamReader(typeof(CommandFilter).Assembly.GetManifestResourceStream("trace.lua")!);
        return Encoding.UTF8.GetBytes(script.ReadToEnd());
    }

    static List<byte[]> ReadArguments(AofInput commands, int count)
    {
        var held = new List<byte[]>();
        for (var bytes = 0L; held.Count < count; bytes += held[^1].Length + 32)
        {
            held.Add(bytes < RdbInput.MaxBuffered
                ? commands.ReadArgument()
                : throw TransferException.Damaged($"has an HPERSIST or a sample of over {ByteText.Of(bytes)}"));
        }

        return held;
    }

    void AddCommand(AofInput commands, int words, Span<char> buffer)
    {
        var name = commands.ReadName(buffer);
        var isClusterCommand = name is "CLUSTER" && words > 1;
        name = isClusterCommand ? commands.ReadName(buffer) : name;
        var arguments = words - (isClusterCommand ? 2 : 1);
        var kind = isClusterCommand ? KindInCluster(name) : KindOf(name);
        _transaction = kind switch
        {
            Kind.BeginsTransaction => commands.Start,
            Kind.EndsTransaction => null,
            _ => _transaction,
        };
        switch (kind)
        {
            case Kind.Forbidden:
            case Kind.RunsScript when IsReplicationStream:
                throw new TransferException(
                    Failure.BadFile,
                    $"the file has {(isClusterCommand ? "CLUSTER " : "")}{name} at byte {commands.Start:N0}, which no "
                    + "server writes into an append-only file: remove that command, or use another copy");
            case Kind.DefinesIndex:
                ModuleData.Add("search");
                commands.CopyArguments(arguments, to: null);
                return;
            case Kind.NoOp:
            case Kind.BeginsTransaction or Kind.EndsTransaction when IsReplicationStream:
                commands.CopyArguments(arguments, to: null);
                return;
            case Kind.RemovesFieldTtls when arguments > 1:
                AddPersist(ReadArguments(commands, arguments));
                return;
            case Kind.AddsToStream when arguments > 1:
                AddEntry(commands, arguments);
                return;
            case Kind.AddsSample when arguments > 1:
                AddSample($"{name}", ReadArguments(commands, arguments));
                return;
            case Kind.EmptiesSlots:
                OnEmptiedSlots();
                break;
        }

        if (isClusterCommand)
        {
            Begin("CLUSTER", arguments + 1);
            to.WriteName(name);
        }
        else
        {
            Begin(name, arguments);
        }

        commands.CopyArguments(arguments, to);
    }

    /// <summary>
    /// Extends the fields' TTL before HPERSIST. Redis ignores HPERSIST on an expired field, even while it loads a file
    /// or is a replica.
    /// </summary>
    void AddPersist(List<byte[]> arguments)
    {
        Write("HPEXPIREAT", [arguments[0], Encoding.ASCII.GetBytes(MaxFieldExpiry), .. arguments.Skip(1)]);
        Write("HPERSIST", arguments);
    }

    /// <summary>
    /// Forwards an XADD without its IDMP (deduplication) options. With them, the fast replay would drop entries as
    /// duplicates that the master accepted after its deduplication window. If the ID is still <c>*</c>, the master
    /// itself dropped the entry as a duplicate, so the command is skipped.
    /// </summary>
    void AddEntry(AofInput commands, int arguments)
    {
        List<byte[]> head = [commands.ReadArgument()];
        var left = arguments - 1;
        var hasProducer = false;
        while (left > 0 && head.Count < AofInput.MaxNameLength)
        {
            var word = Next();
            if (NamesProducer(word) && left > 2)
            {
                hasProducer = true;
                Skip(Is(word, "IDMP") ? 2 : 1);
                continue;
            }

            head.Add(word);
            if (word is [(byte)'*'] or [>= (byte)'0' and <= (byte)'9', ..] && !TakesNumber(head[^2]))
            {
                break;
            }
        }

        if (hasProducer && head[^1] is [.., (byte)'*'])
        {
            Skip(left);
            return;
        }

        Write("XADD", head, more: left);
        commands.CopyArguments(left, to);

        byte[] Next()
        {
            left--;
            return commands.ReadArgument();
        }

        void Skip(int count)
        {
            left -= count;
            commands.CopyArguments(count, to: null);
        }

        // Whether an XADD option precedes a number. The key (head[0]) is excluded: it may be named like an option.
        bool TakesNumber(byte[] word) => word != head[0]
            && (word is [(byte)'=' or (byte)'~'] || Is(word, "MAXLEN") || Is(word, "MINID") || Is(word, "LIMIT"));
    }

    /// <summary>
    /// Forwards a sample, and reports it if it has no timestamp. RedisTimeSeries 8.0 to 8.8 replicates these commands
    /// without the time that it assigned to them.
    /// </summary>
    void AddSample(string name, List<byte[]> arguments)
    {
        if (!arguments.Skip(2).Zip(arguments.Skip(3)).Any(pair => IsTime(pair.First, pair.Second)))
        {
            OnUntimed(name, arguments[0]);
        }

        Write(name, arguments);
    }

    void Write(string name, List<byte[]> arguments, int more = 0)
    {
        Begin(name, arguments.Count + more);
        arguments.ForEach(argument => to.WriteArgument(argument));
    }

    void Begin(ReadOnlySpan<char> name, int arguments)
    {
        var isTraced = Traced.Count > 0 && arguments is > 0 and < MaxTracedArguments && Traced.Contains($"{name}");
        to.WriteCount(arguments + (isTraced ? 4 : 1));
        if (isTraced)
        {
            to.WriteName("EVAL");
            to.WriteArgument(Tracer);
            to.WriteName("0");
        }

        to.WriteName(name);
    }
}
