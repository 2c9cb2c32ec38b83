namespace Slotwise.Data.Replays;

/// <summary>Finds replay errors in the log, because a loading or replicating server skips failed commands.</summary>
sealed class ReplayLog
{
    public const string PortTaken = "another process has taken its port";
    public const string BusProtected = "cluster-bus-port-protected-mode is enabled";

    const string LoadingErrorMarker = "AOF-loading-client: ";
    const string ReplicaErrorMarker = "is sending an error to its ";
    const string CommandMarker = "' after processing the command '";
    const string TracerMarker = "slotwise-failed ";
    const int MaxQuoteLength = 200;
    const int Killed = 137;
    const int Crashed = 139;

    static readonly string[] KeyErrors =
        ["WRONGTYPE", "BUSYKEY", "BUSYGROUP", "NOGROUP", "no such key", "index out of range"];

    static readonly string[] Causes =
        ["Unknown command", "module", "Bad directive", "ASSERTION", "Error", "error", "Out Of Memory"];

    string? _cause;

    /// <summary>The failed commands, by uppercase name.</summary>
    public SortedDictionary<string, FailedCommand> Failures { get; } = new(StringComparer.Ordinal);

    /// <summary>Called with the name and key of each failed command that the wrapper script trace.lua logged.</summary>
    public Action<string, byte[]> OnTraced { get; init; } = (_, _) => { };

    public bool HasSaved { get; private set; }

    public void Read(Stream log)
    {
        using var lines = new StreamReader(log);
        while (lines.ReadLine() is { } line)
        {
            if (line.Split(TracerMarker, 2) is [_, var traced] && traced.Split(' ') is [var command, var digits]
                && digits.Length % 2 == 0 && digits.All(char.IsAsciiHexDigit))
            {
                OnTraced(command, Convert.FromHexString(digits));
            }
            else if ((line.Split(LoadingErrorMarker, 2).ElementAtOrDefault(1)
                ?? line.Split(ReplicaErrorMarker, 2).ElementAtOrDefault(1)?.Split(": ", 2)[^1]) is { } error)
            {
                RecordFailure(error);
            }
            else if (line.EndsWith("DB saved on disk", StringComparison.Ordinal))
            {
                HasSaved = true;
            }
            else if (HasAny(line, ["Address already in use", "Address in use"]))
            {
                _cause = PortTaken;
            }
            else if (line.Contains(BusProtected, StringComparison.Ordinal))
            {
                _cause = BusProtected;
            }
            else if (!line.Contains(" * ", StringComparison.Ordinal) && HasAny(line, Causes))
            {
                _cause ??= Quote(line.Split(" # ", 2)[^1]);
            }
        }
    }

    /// <summary>Forgets why an earlier server has failed.</summary>
    public void ClearCause() => _cause = null;

    /// <summary>Checks the commands that failed in a replay, and throws unless all are harmless.</summary>
    /// <param name="isModuleCommand">Identifies module commands, which may be replicated even if they failed.</param>
    /// <returns>A warning for each command that was skipped.</returns>
    /// <exception cref="IOException">Writes may be missing from the server's keys.</exception>
    public List<string> CheckFailures(Func<string, bool> isModuleCommand) =>
    [
        .. from one in Failures
           select one.Value.FirstFatal is { } fatal && !isModuleCommand(one.Key)
               ? throw new IOException($"it answers {fatal}")
               : $"the server skipped {Plural.WithSeparators(one.Value.Count, "command")}, first {one.Value.First}",
    ];

    /// <summary>Creates an exception that explains why the server failed.</summary>
    /// <param name="exitCode">The exit code, or null if the server is still running.</param>
    public IOException Explain(int? exitCode, string? otherwise = null) => new(exitCode switch
    {
        Killed =>
            "it was killed, as when memory runs out; in a Job, raise spec.restoreFrom.job.resources.limits.memory",
        Crashed => "it has crashed, as servers may when a script in the file fails",
        _ => _cause ?? otherwise ?? $"it exited with code {exitCode}",
    });

    /// <summary>
    /// Whether every released server would fail the same way: the command does not fit its key, or uses the function
    /// syntax of Redis 7.0's release candidates. Other errors may be caused by this server's version.
    /// </summary>
    static bool IsSkippedEverywhere(string error) => HasAny(error, KeyErrors)
        || (HasAny(error, ["'function|"]) && HasAny(error, ["Pre-GA", "Unknown option", "Library not found"]));

    static bool HasAny(string line, string[] words) => words.Any(word => line.Contains(word, StringComparison.Ordinal));

    /// <summary>Shortens a log line, and removes the command arguments that Valkey adds, which are user data.</summary>
    static string Quote(string text) =>
        string.Concat(text.Split(", with args")[0].Where(one => !char.IsControl(one)).Take(MaxQuoteLength));

    void RecordFailure(string error)
    {
        var command = error.Split(CommandMarker) is [_, .., var end] ? end.Split('\'')[0].ToUpperInvariant() : "";
        var before = Failures.GetValueOrDefault(command) ?? new FailedCommand(0, Quote(error), FirstFatal: null);
        Failures[command] = before with
        {
            Count = before.Count + 1,
            FirstFatal = before.FirstFatal ?? (IsSkippedEverywhere(error) ? null : Quote(error)),
        };
    }
}

/// <summary>The failures of one command name during a replay.</summary>
/// <param name="FirstFatal">The first error that the original server may not have had, so a write may be lost.</param>
sealed record FailedCommand(long Count, string First, string? FirstFatal);
