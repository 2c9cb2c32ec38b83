using Microsoft.Extensions.Logging;

namespace Slotwise.Operator.Hosting;

/// <summary>Reads a log entry's level and scope values for the formatters.</summary>
static class LogFields
{
    /// <summary>Returns the level as --log-level spells it, such as <c>information</c>.</summary>
    public static string LevelName(LogLevel level) => level.ToString().ToLowerInvariant();

    /// <summary>
    /// Collects the scopes' values, such as the reconciled cluster. Inner scopes override outer ones.
    /// </summary>
    public static SortedDictionary<string, string> ReadScopes(IExternalScopeProvider? scopes)
    {
        var subject = new SortedDictionary<string, string>(StringComparer.Ordinal);
        scopes?.ForEachScope(
            static (scope, subject) =>
            {
                foreach (var (name, value) in scope as IEnumerable<KeyValuePair<string, object>> ?? [])
                {
                    subject[name] = value?.ToString() ?? "";
                }
            },
            subject);
        return subject;
    }
}
