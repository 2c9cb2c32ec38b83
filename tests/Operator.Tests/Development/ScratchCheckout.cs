using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Development;

/// <summary>A copy of the scripts in a Git repository of its own, where a test can replace programs.</summary>
sealed class ScratchCheckout : IDisposable
{
    public string Root { get; } = Directory.CreateTempSubdirectory("slotwise-test-").FullName;

    public static async Task<ScratchCheckout> CreateAsync()
    {
        var checkout = new ScratchCheckout();
        var result = await checkout.RunAsync("""cp -R "$SOURCE"/{build,charts,.gitignore} . && git init --quiet""");
        Assert.True(result.ExitCode == 0, result.ToString());
        return checkout;
    }

    /// <summary>Writes a script. Those in the folder bin go before the machine's programs.</summary>
    public Task WriteAsync(string file, string script) =>
        RunAsync($"mkdir -p $(dirname {file}) && cat > {file} && chmod +x {file}", $"#!/bin/bash\n{script}\n");

    public string Read(string file) => File.ReadAllText($"{Root}/{file}");

    public Task<CommandResult> RunAsync(string commands, string input = "") => Command.RunAsync(
        "env",
        [
            "-i", "-C", Root, $"HOME={Root}/dist", $"SOURCE={Repository.Root}",
            $"PATH={Root}/bin:{Environment.GetEnvironmentVariable("PATH")}", "bash", "-c", commands,
        ],
        input);

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
