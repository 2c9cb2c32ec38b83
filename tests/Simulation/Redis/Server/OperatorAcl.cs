using System.Collections.Concurrent;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>
/// Holds every command of the operator and of the hooks against the rules of their user. Every kind of step runs in some simulated world, so a command that a
/// real server would answer with NOPERM fails a test.
/// </summary>
static class OperatorAcl
{
    static readonly string[] Rules = [.. Credentials.SystemUsers("", "").Single(user => user.Name == Credentials.OperatorUser).RuleTokens];
    static readonly ConcurrentDictionary<string, bool> Verdicts = new(StringComparer.Ordinal);

    /// <param name="command">Such as <c>CLUSTER MEET</c>.</param>
    public static void Demand(string command)
    {
        if (!Verdicts.GetOrAdd(command, Allows))
        {
            throw new InvalidOperationException($"NOPERM: the rules of {Credentials.OperatorUser} do not allow {command}");
        }
    }

    /// <summary>The last rule that names the command or its subcommand decides.</summary>
    static bool Allows(string command)
    {
        var name = command.ToLowerInvariant().Replace(' ', '|');
        return Array.FindLast(Rules, rule => rule[1..] == name || rule[1..] == name.Split('|')[0]) is ['+', ..];
    }
}
