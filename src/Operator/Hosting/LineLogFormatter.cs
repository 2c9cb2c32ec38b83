using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Slotwise.Operator.Hosting;

/// <summary>Writes a log entry as readable text: time, level, cluster and message, then any stack trace.</summary>
sealed class LineLogFormatter(TimeProvider time) : ConsoleFormatter(FormatterName)
{
    public const string FormatterName = "slotwise-line";

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var subject = LogFields.ReadScopes(scopeProvider);
        var cluster = subject.TryGetValue("name", out var name) && !NamesCluster(logEntry.State)
            ? $"{subject.GetValueOrDefault("namespace")}/{name}: "
            : "";
        var message = logEntry.Formatter(logEntry.State, logEntry.Exception);
        textWriter.WriteLine(
            $"{time.GetLocalNow():HH:mm:ss.fff} {LogFields.LevelName(logEntry.LogLevel),-11} {cluster}{message}");
        if (logEntry.Exception is { } error)
        {
            textWriter.WriteLine(error);
        }
    }

    /// <summary>Whether the message's template has the placeholder <c>{Cluster}</c>, so needs no prefix.</summary>
    static bool NamesCluster(object? state) =>
        state is IEnumerable<KeyValuePair<string, object?>> values && values.Any(value => value.Key == "Cluster");
}
