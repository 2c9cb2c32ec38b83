using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>A program that prints an <c>ExecCredential</c>: a client-go credential plugin.</summary>
sealed record ExecPlugin
{
    /// <summary>The login timeout when there is no terminal.</summary>
    static readonly TimeSpan UnattendedTimeout = TimeSpan.FromSeconds(60);

    /// <summary>After this time, the user gets a message that the login is still pending.</summary>
    static readonly TimeSpan ReminderDelay = TimeSpan.FromSeconds(5);

    /// <summary>The plugin's location in the kubeconfig, for messages.</summary>
    public required string Field { get; init; }

    public required string ApiVersion { get; init; }

    /// <summary>A full path, or a name to look up in <c>PATH</c>.</summary>
    public required string Command { get; init; }

    /// <summary>
    /// Reads a variable of this process, such as the <c>PATH</c> in which the plugin is looked up. A <c>PATH</c> that
    /// the kubeconfig sets for the plugin is not searched.
    /// </summary>
    public required Func<string, string?> OwnVariable { get; init; }

    public required IReadOnlyList<string> Arguments { get; init; }

    public required IReadOnlyList<KeyValuePair<string, string>> Variables { get; init; }

    public string? InstallHint { get; init; }

    /// <summary>The API server details for a login plugin that sets <c>provideClusterInfo</c>; else null.</summary>
    public JsonObject? Cluster { get; init; }

    public required LoginTerminal Terminal { get; init; }

    /// <summary>Whether the plugin inherits standard input.</summary>
    public required bool IsInteractive { get; init; }

    /// <summary>Runs the plugin. A credential without an expiry is valid until the server rejects it.</summary>
    public async Task<(Credential Credential, DateTimeOffset? Expires)> RunAsync(TimeProvider time)
    {
        using var process = Start();
        if (!IsInteractive)
        {
            process.StandardInput.Close();
        }

        var (output, errors) = await (Terminal.IsAttended ? AttendAsync(process, time) : CaptureAsync(process, time));
        return process.ExitCode == 0
            ? Parse(output)
            : throw Failed($"exit code {process.ExitCode}{(errors is null ? "" : $": {FirstLine(errors)}")}");
    }

    /// <summary>Waits for a plugin whose errors go to the terminal, for as long as the user does.</summary>
    async Task<(string Output, string? Errors)> AttendAsync(Process process, TimeProvider time)
    {
        var output = process.StandardOutput.ReadToEndAsync();
        var exited = Task.WhenAll(output, process.WaitForExitAsync());
        await exited.WaitAsync(ReminderDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!exited.IsCompleted)
        {
            await Terminal.Messages.WriteLineAsync(
                $"Waiting for the login of \"{Command}\" ({Field}). Ctrl-C cancels.");
        }

        await exited;
        return (await output, null);
    }

    async Task<(string Output, string? Errors)> CaptureAsync(Process process, TimeProvider time)
    {
        using var timeout = new CancellationTokenSource(UnattendedTimeout, time);
        try
        {
            var text = await process.ReadAllTextAsync(timeout.Token);
            await process.WaitForExitAsync(timeout.Token);
            return text;
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw Failed($"no answer within {UnattendedTimeout.TotalSeconds:0} s; "
                + "if it waits for a person, log in at a terminal");
        }
    }

    Process Start()
    {
        var start = new ProcessStartInfo(FindProgram(), Arguments)
        {
            RedirectStandardInput = !IsInteractive,
            RedirectStandardOutput = true,
            RedirectStandardError = !Terminal.IsAttended,
        };
        foreach (var (name, value) in Variables)
        {
            start.Environment[name] = value;
        }

        var spec = new JsonObject { ["interactive"] = IsInteractive };
        if (Cluster is not null)
        {
            spec["cluster"] = Cluster.DeepClone();
        }

        start.Environment["KUBERNETES_EXEC_INFO"] = new JsonObject { ["kind"] = "ExecCredential", ["apiVersion"] = ApiVersion, ["spec"] = spec }.ToJsonString();
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw NotInstalled(exception.Message);
        }
    }

    string FindProgram()
    {
        if (Path.IsPathRooted(Command))
        {
            return Command;
        }

        var program = ProgramPath.Find(Command, OwnVariable)
            ?? throw NotInstalled("it is not in PATH; install it, or give its full path");
        return Path.IsPathRooted(program)
            ? program
            : throw Failed($"PATH finds it relative to the current directory, as \"{program}\"; give its full path");
    }

    KubernetesConfigurationException NotInstalled(string why) =>
        Failed(InstallHint is null ? why : $"{why}; {FirstLine(InstallHint)}");

    // Errors never quote the plugin's output, because it may contain a secret.
    (Credential Credential, DateTimeOffset? Expires) Parse(string output)
    {
        try
        {
            var isJson = output.TrimStart().StartsWith('{');
            var answer = (isJson ? JsonNode.Parse(output) : KubernetesYaml.Read(output)) as JsonObject;
            if (answer?["apiVersion"]?.ToString() != ApiVersion
                || answer["kind"]?.ToString() is not (null or "ExecCredential"))
            {
                throw Failed($"it printed no ExecCredential of {ApiVersion}");
            }

            var status = answer["status"];
            var token = status?["token"]?.GetValue<string>();
            var certificate = status?["clientCertificateData"]?.GetValue<string>();
            var key = status?["clientKeyData"]?.GetValue<string>();
            if (string.IsNullOrEmpty(token) && string.IsNullOrEmpty(certificate))
            {
                throw Failed("its ExecCredential has neither a token nor a client certificate");
            }

            var credential = string.IsNullOrEmpty(certificate) ? Credential.None : PemCertificates.ReadClient(
                certificate, "the plugin's clientCertificateData", key ?? "", "its clientKeyData");
            var expires = status?["expirationTimestamp"]?.GetValue<string>() is { } text
                ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal)
                : (DateTimeOffset?)null;
            var authorization = string.IsNullOrEmpty(token) ? null : $"Bearer {token}";
            return (credential with { Authorization = authorization }, expires);
        }
        catch (Exception exception)
            when (exception is JsonException or KubernetesYamlException or InvalidOperationException or FormatException)
        {
            throw Failed($"it printed no ExecCredential of {ApiVersion}");
        }
    }

    KubernetesConfigurationException Failed(string why) => new($"{Field}.command \"{Command}\" failed: {why}");

    static string FirstLine(string text)
    {
        var line = text.Trim().Split('\n')[0].Trim();
        return line.Length <= 200 ? line : line[..200];
    }
}
