using Slotwise.Reconcilers.Objects;
using Slotwise.Tools.Backups;
using Slotwise.Tools.Check;
using Slotwise.Tools.Cli;
using Slotwise.Tools.CommandLine;
using Slotwise.Tools.Doctor;
using Slotwise.Tools.Failover;
using Slotwise.Tools.Following;
using Slotwise.Tools.Keys;
using Slotwise.Tools.Load;
using Slotwise.Tools.Logs;
using Slotwise.Tools.Plan;
using Slotwise.Tools.PortForward;
using Slotwise.Tools.Replace;
using Slotwise.Tools.Restart;
using Slotwise.Tools.Restores;
using Slotwise.Tools.Status;
using Slotwise.Tools.Top;

namespace Slotwise.Operator.CommandLine;

/// <summary>The root command. It registers all subcommands, and reports the errors that they throw.</summary>
static class SlotwiseCommand
{
    /// <summary>The shutdown timeout after a signal: enough to finish a reconcile and release the lease.</summary>
    static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(28);

    public static async Task<int> RunAsync(string[] args)
    {
        var gateway = GatewayCommand.Build();
        var root = new RootCommand("Runs Redis Clusters on Kubernetes.")
        {
            RunCommand.Build(),
            gateway,
            StatusCommand.Build(),
            PlanCommand.Build(),
            CheckCommand.Build(),
            DoctorCommand.Build(),
            new CliCommand().Build(),
            TopCommand.Build(),
            new KeysCommand().Build(),
            LogsCommand.Build(),
            LoadCommand.Build(),
            RestartCommand.Build(),
            FailoverCommand.Build(),
            ReplaceCommand.Build(),
            PortForwardCommand.Build(),
            BackupCommand.Build(),
            RestoreCommand.Build(),
            ImportCommand.Build(),
            JobCommand.Build(),
            CompareCommand.Build(),
            PromoteCommand.Build(),
            FollowerCommand.Build(),
            CrdCommand.Build(),
            VersionCommand.Build(),
        };
        try
        {
            var parsed = root.Parse(MoveCommandFirst(args));
            if (UsageError.Find(parsed) is { } mistake)
            {
                throw new UserErrorException(mistake);
            }

            var shutdownTimeout = parsed.CommandResult.Command == gateway
                ? GatewayCommand.MaxShutdownDelay + ShutdownTimeout
                : parsed.CommandResult.Command.Name == ArchiverObjects.Command
                    ? ArchiverObjects.ShutdownDelay + ShutdownTimeout
                : ShutdownTimeout;
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = shutdownTimeout,
            });
        }
        catch (OperationCanceledException)
        {
            return 130;
        }
        catch (Exception error) when (ErrorText.TryDescribe(error) is { } line)
        {
            await Console.Error.WriteLineAsync(
                TextLayout.Wrap($"slotwise: {CommandHints.AddContext(line)}", TextLayout.ErrorWidth));
            return 1;
        }
    }

    /// <summary>
    /// Moves the command to the front, to accept kubectl's order, as in <c>-n shop status orders</c>.
    /// </summary>
    static string[] MoveCommandFirst(string[] args)
    {
        var command = 0;
        while (command < args.Length && args[command].Split('=')[0] is "-n" or "--namespace" or "--context" or "--kubeconfig")
        {
            command += args[command].Contains('=', StringComparison.Ordinal) ? 1 : 2;
        }

        var end = command + (args.ElementAtOrDefault(command) == "backup" ? 2 : 1);
        return end <= args.Length ? [.. args[command..end], .. args[..command], .. args[end..]] : args;
    }
}
