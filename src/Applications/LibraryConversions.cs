namespace Slotwise.Applications;

/// <summary>Converts commands, replies and exceptions between StackExchange.Redis and our types.</summary>
static class LibraryConversions
{
    /// <summary>Converts the arguments. The first is the key, by which the library chooses the server.</summary>
    public static List<object> ArgumentsOf(RedisCommand command)
    {
        List<object> arguments = [(Library.RedisKey)command.Arguments[1].ToArray()];
        foreach (var argument in command.Arguments[2..])
        {
            arguments.Add((Library.RedisValue)argument);
        }

        return arguments;
    }

    /// <summary>Converts a reply to RESP2 types, in which maps and sets are arrays.</summary>
    public static RespValue ReplyOf(Library.RedisResult result) => result.Resp2Type switch
    {
        _ when result.IsNull => RespValue.Null,
        Library.ResultType.Array => RespValue.Array([.. ((Library.RedisResult[])result!).Select(ReplyOf)]),
        Library.ResultType.Integer => RespValue.Integer((long)result),
        Library.ResultType.SimpleString => RespValue.SimpleString(result.ToString()),
        Library.ResultType.Error => RespValue.Error(result.ToString()),
        _ => RespValue.Blob((byte[])result!),
    };

    /// <summary>Returns a reply's text, without the verbatim string prefix that the library may leave.</summary>
    public static string TextOf(Library.RedisResult result)
    {
        const string Format = "txt:";
        var text = (string?)result ?? "";
        return text.StartsWith(Format, StringComparison.Ordinal) ? text[Format.Length..] : text;
    }

    public static bool IsFailure(Exception error) =>
        error is Library.RedisException or TimeoutException or ObjectDisposedException;

    /// <summary>The library follows only one redirection, and ASK only to a server to which it is connected.</summary>
    public static bool IsRedirection(Exception? error) =>
        error is Library.RedisServerException
        {
            Kind: Library.RedisErrorKind.Moved or Library.RedisErrorKind.UnknownRedirectTarget,
        }
        or Library.RedisConnectionException { FailureType: Library.ConnectionFailureType.UnableToConnect };

    public static RedisException FailureOf(Exception error, RedisCommand command, RedisEndpoint server) => error switch
    {
        Library.RedisServerException when IsRedirection(error) => MovedAwayFrom(server),
        Library.RedisServerException => new RedisServerException(error.Message),
        _ when WasNotExecuted(error) =>
            new RedisConnectionException(server, $"{command} could not be sent: {error.GetBaseException().Message}"),
        TimeoutException =>
            new RedisTimeoutException(server, $"no answer to {command}", error) { MayHaveExecuted = true },
        _ => new RedisConnectionException(server, $"the connection broke during {command}", error)
        {
            MayHaveExecuted = true,
        },
    };

    public static RedisException MovedAwayFrom(RedisEndpoint server) =>
        new RedisServerException($"MOVED away from {server}");

    static bool WasNotExecuted(Exception error)
    {
        var fault = new Library.Availability.FaultContext(error);
        var isWriteForReplica = error.InnerException is Library.RedisCommandException;
        return fault.NotApplied
            || fault.ConnectionFailureType == Library.ConnectionFailureType.UnableToResolvePhysicalConnection
            || isWriteForReplica
            || IsRedirection(error);
    }
}
