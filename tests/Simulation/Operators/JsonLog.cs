using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Slotwise.Operator.Hosting;

namespace Slotwise.Simulation.Operators;

/// <summary>Collects the lines that the operator's JSON formatter writes, at all levels.</summary>
sealed class JsonLog : ILogger
{
    readonly JsonLogFormatter _formatter = new(TimeProvider.System);
    readonly LoggerExternalScopeProvider _scopes = new();

    public List<JsonObject> Lines { get; } = [];

    /// <summary>Selects the lines in which a field has this value, as jq would.</summary>
    public List<JsonObject> Where(string field, string value) => Lines.FindAll(line => (string?)line[field] == value);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => _scopes.Push(state);

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        using var line = new StringWriter();
        _formatter.Write(new LogEntry<TState>(logLevel, "Test", eventId, state, exception, formatter), _scopes, line);
        Lines.Add(JsonNode.Parse(line.ToString())!.AsObject());
    }
}
