namespace Slotwise.Redis;

public class RedisCommand
{
    static readonly string[] WithSubcommands = ["ACL", "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "FUNCTION", "MEMORY", "SCRIPT"];

    readonly ReadOnlyMemory<byte>[] _arguments;

    /// <summary>Strings are sent as UTF-8, numbers in decimal.</summary>
    public RedisCommand(params ReadOnlySpan<RedisArgument> arguments)
    {
        if (arguments.IsEmpty)
        {
            throw new ArgumentException("A command has at least a name.", nameof(arguments));
        }

        _arguments = new ReadOnlyMemory<byte>[arguments.Length];
        for (var i = 0; i < arguments.Length; i++)
        {
            _arguments[i] = arguments[i].Bytes;
        }
    }

    /// <summary>The command name, followed by its arguments.</summary>
    public ReadOnlySpan<ReadOnlyMemory<byte>> Arguments => _arguments;

    /// <summary>The upper-case name with any subcommand, such as <c>CLUSTER NODES</c>. It is safe to log.</summary>
    public string Name => field ??= BuildName();

    /// <summary>Returns an argument, or an empty string if there is none. Index 0 is the command name.</summary>
    public string ArgumentText(int index) => index < _arguments.Length ? Encoding.UTF8.GetString(_arguments[index].Span) : "";

    /// <summary>Returns only the name, because arguments may be passwords.</summary>
    public override string ToString() => Name;

    string BuildName()
    {
        var name = ArgumentText(0).ToUpperInvariant();
        return _arguments.Length > 1 && WithSubcommands.Contains(name) ? $"{name} {ArgumentText(1).ToUpperInvariant()}" : name;
    }
}

/// <summary>A command with a parser for its reply. It can be sent alone or in a batch.</summary>
public sealed class RedisCommand<T>(Func<RespValue, T> read, params ReadOnlySpan<RedisArgument> arguments)
    : RedisCommand(arguments)
{
    /// <summary>Parses the reply. An error or unexpected format throws <see cref="RedisServerException"/>.</summary>
    public T Read(RespValue reply)
    {
        reply.ThrowIfError();
        try
        {
            return read(reply);
        }
        catch (FormatException e)
        {
            throw new RedisServerException($"{RedisServerException.UnexpectedReply} to {Name}: {e.Message}", e);
        }
    }
}

public readonly struct RedisArgument(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Bytes { get; } = bytes;

    public static implicit operator RedisArgument(string text) => new(Encoding.UTF8.GetBytes(text));

    public static implicit operator RedisArgument(byte[] bytes) => new(bytes);

    public static implicit operator RedisArgument(ReadOnlyMemory<byte> bytes) => new(bytes);

    public static implicit operator RedisArgument(long number) => new(Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));

    public static implicit operator RedisArgument(int number) => (long)number;

    public static implicit operator RedisArgument(NodeId id) => id.ToString();
}
