using System.Diagnostics;

namespace Slotwise.Operator.Tests;

/// <summary>The program as users run it: a process of its own, in surroundings that know of no cluster.</summary>
sealed class SlotwiseProcess : IDisposable
{
    static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);

    readonly Process _process;
    readonly Task<string> _errors;
    readonly Task<string> _output;
    volatile string _errorsSoFar = "";

    SlotwiseProcess(Process process)
    {
        _process = process;
        _output = process.StandardOutput.ReadToEndAsync();
        _errors = ReadErrorsAsync();
    }

    public static string Program { get; } =
        Environment.GetEnvironmentVariable("SLOTWISE_NATIVE") ?? Path.Combine(AppContext.BaseDirectory, "slotwise");

    public static SlotwiseProcess Start(params string[] arguments) => Start([], arguments);

    public static SlotwiseProcess Start(Dictionary<string, string> environment, params string[] arguments)
    {
        var start = new ProcessStartInfo(Program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        start.Environment.Remove("KUBECONFIG");
        start.Environment.Remove("KUBERNETES_SERVICE_HOST");
        start.Environment["HOME"] = "/nonexistent";
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        return new SlotwiseProcess(Process.Start(start)!);
    }

    public static Task<SlotwiseResult> RunAsync(params string[] arguments) => RunAsync([], arguments);

    public static async Task<SlotwiseResult> RunAsync(Dictionary<string, string> environment, params string[] arguments)
    {
        using var process = Start(environment, arguments);
        return await process.EndAsync();
    }

    public int Id => _process.Id;

    public bool IsRunning => !_process.HasExited;

    public Task WaitForErrorAsync(string words) =>
        Eventually.HoldsAsync(() => _errorsSoFar.Contains(words, StringComparison.Ordinal), $"slotwise says {words}");

    /// <summary>Asks it to end, as Kubernetes does.</summary>
    public async Task<SlotwiseResult> TerminateAsync()
    {
        using var kill = Process.Start("sh", ["-c", $"kill -TERM {_process.Id}"]);
        await kill.WaitForExitAsync();
        return await EndAsync();
    }

    public async Task<SlotwiseResult> EndAsync()
    {
        try
        {
            await _process.WaitForExitAsync().WaitAsync(Bound);
        }
        catch (TimeoutException)
        {
            _process.Kill(entireProcessTree: true);
            Assert.Fail($"slotwise {string.Join(' ', _process.StartInfo.ArgumentList)} did not end within {Bound.TotalSeconds} s; it wrote: {await _output}{await _errors}");
        }

        return new SlotwiseResult(_process.ExitCode, await _output, await _errors);
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        _process.Dispose();
    }

    async Task<string> ReadErrorsAsync()
    {
        var (reader, buffer) = (_process.StandardError, new char[4096]);
        while (await reader.ReadAsync(buffer) is > 0 and var count)
        {
            _errorsSoFar += new string(buffer, 0, count);
        }

        return _errorsSoFar;
    }
}

sealed record SlotwiseResult(int ExitCode, string Output, string Errors);
