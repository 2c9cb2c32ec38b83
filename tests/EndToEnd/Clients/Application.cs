using System.Diagnostics;
using System.Threading.Channels;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Clients;

/// <summary>
/// A process that uses one client library with the settings of its page. It reads a request a line, and answers <c>= RESULT</c> or <c>! ERROR</c>:
/// <c>set KEY VALUE</c>, <c>get KEY</c>, <c>replica KEY</c>, <c>mset KEY KEY VALUE</c>, <c>mget KEY KEY</c>, <c>script KEY KEY</c> (once.lua),
/// <c>incr KEY</c>, <c>transaction KEY</c> (reads and increments a counter that exists),
/// <c>publish CHANNEL MESSAGE</c> and <c>subscribe CHANNEL</c>. For a message that it receives it says <c>&gt; CHANNEL MESSAGE</c>.
/// </summary>
sealed class Application : IDisposable
{
    /// <summary>The settings of every page retry for about a minute. No event takes nearly as long.</summary>
    static readonly TimeSpan AnswersWithin = TimeSpan.FromSeconds(45);

    readonly Process _process;
    readonly Channel<string> _answers = Channel.CreateUnbounded<string>();
    string? _lastComplaint;

    /// <param name="outsideNames">A hosts file if it runs outside of Kubernetes; else null.</param>
    /// <param name="script">Lua to run in place of once.lua.</param>
    public Application(ClientLibrary library, Binding binding, string? outsideNames = null, string? script = null)
    {
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, outsideNames is null ? "build/inside.sh" : "build/outside.sh"), library.Command)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["SCRIPT"] = script ?? File.ReadAllText($"{ClientLibrary.Sources}/once.lua"),
                ["HOSTS_FILE"] = outsideNames,
            },
        };
        foreach (var (name, value) in binding.Variables)
        {
            start.Environment[name] = value;
        }

        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Hear(line.Data);
        _process.ErrorDataReceived += (_, line) => _lastComplaint = line.Data ?? _lastComplaint;
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>With the channel and the message.</summary>
    public event Action<string, string>? Received;

    /// <summary>One request at a time. A process that does not answer is killed, so that the others need not wait for it again.</summary>
    /// <returns>The result, which is empty for a key that is not there; or the error that reached the application.</returns>
    public async Task<(string? Result, string? Error)> AskAsync(string request)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(request);
            var answer = await _answers.Reader.ReadAsync().AsTask().WaitAsync(AnswersWithin);
            return answer.StartsWith('=') ? (answer[1..].Trim(), null) : (null, answer);
        }
        catch (TimeoutException)
        {
            _process.Kill();
            return (null, $"no answer within {AnswersWithin.TotalSeconds} s; it said last: {_lastComplaint}");
        }
        catch (Exception error) when (error is IOException or ChannelClosedException)
        {
            await _process.WaitForExitAsync();
            return (null, $"the process has ended with {_process.ExitCode}; it said last: {_lastComplaint}");
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Close();
    }

    void Hear(string? line)
    {
        if (line is null)
        {
            _answers.Writer.TryComplete();
        }
        else if (line.Split(' ') is [">", var channel, var message])
        {
            Received?.Invoke(channel, message);
        }
        else
        {
            _answers.Writer.TryWrite(line);
        }
    }
}
