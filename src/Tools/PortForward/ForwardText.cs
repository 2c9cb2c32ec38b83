namespace Slotwise.Tools.PortForward;

/// <summary>
/// Prints the instructions and warnings of <c>slotwise port-forward</c>. The kubectl options point kubectl to the same
/// API server.
/// </summary>
sealed class ForwardText(NamespacedName cluster, TextWriter output, TextWriter errors, IReadOnlyList<string> kubectlOptions)
{
    /// <summary>Throttles repeated warnings, as clients retry many times a second.</summary>
    static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(30);

    readonly Dictionary<string, long> _warned = [];

    public void WriteInstructions(RedisEndpoint first, SecretKeyReference? password)
    {
        output.WriteLine($"Forwarding {first} to {cluster}, until Ctrl-C.");
        output.WriteLine("Connect with any cluster client, without TLS:");
        if (password is not null)
        {
            var key = password.Key.Replace(".", @"\.", StringComparison.Ordinal);
            string[] command =
            [
                "kubectl", .. kubectlOptions, "get", "secret", password.Name, "-n", cluster.Namespace,
                "-o", $"jsonpath={{.data.{key}}}",
            ];
            output.WriteLine($"  export REDISCLI_AUTH=\"$({string.Join(' ', command.Select(Quoted))} | base64 -d)\"");
        }

        output.WriteLine($"  redis-cli -c -p {first.Port}");
    }

    public void WritePort(string pod, RedisEndpoint local) => output.WriteLine($"Pod {pod} is at {local}");

    public void Warn(string line)
    {
        lock (_warned)
        {
            foreach (var (old, _) in _warned.Where(warning => TimeProvider.System.GetElapsedTime(warning.Value) > RepeatAfter))
            {
                _warned.Remove(old);
            }

            if (_warned.TryAdd(line, TimeProvider.System.GetTimestamp()))
            {
                errors.WriteLine($"slotwise: {CommandHints.AddContext(line).ReplaceLineEndings(" ")}");
            }
        }
    }

    public void WriteRecovery()
    {
        lock (_warned)
        {
            _warned.Clear();
            errors.WriteLine("slotwise: the API server answers again");
        }
    }

    static string Quoted(string word) =>
        word.All(letter => char.IsAsciiLetterOrDigit(letter) || "-_./:@".Contains(letter, StringComparison.Ordinal))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
