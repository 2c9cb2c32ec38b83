using System.Diagnostics;
using Slotwise.Data;
using Spectre.Console;

namespace Slotwise.Tools.Backups;

/// <summary>Shows progress on standard error: as a bar in a terminal, otherwise as periodic lines.</summary>
static class TransferView
{
    static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(5);

    /// <param name="describeRemains">Describes what failed or interrupted work left behind.</param>
    public static async Task<T> ShowAsync<T>(
        TransferProgress progress, Func<Task<T>> run, Func<Task<string>> describeRemains)
    {
        try
        {
            return await ShowAsync(progress, run);
        }
        catch (Exception error)
        {
            var how = error is OperationCanceledException ? "Interrupted" : "Failed";
            await Console.Error.WriteLineAsync($"{how}: {await describeRemains()}.");
            throw;
        }
    }

    public static async Task<T> ShowAsync<T>(TransferProgress progress, Func<Task<T>> run)
    {
        var work = Task.Run(run);
        if (Console.IsErrorRedirected)
        {
            var (phase, waited) = (progress.Phase, Stopwatch.StartNew());
            while (await IsRunningAsync())
            {
                if (progress.Phase != phase || waited.Elapsed > LineInterval)
                {
                    (phase, waited) = (progress.Phase, Stopwatch.StartNew());
                    await Console.Error.WriteLineAsync(Describe(progress));
                }
            }

            return await work;
        }

        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        var bars = console.Progress().AutoClear(true).Columns(new ProgressBarColumn(), new TaskDescriptionColumn());
        return await bars.StartAsync(async context =>
        {
            for (var bar = context.AddTask(progress.Phase); await IsRunningAsync();)
            {
                bar.Description = Markup.Escape(Describe(progress));
                bar.IsIndeterminate = progress.TotalBytes == 0;
                bar.Value = bar.IsIndeterminate ? 0 : 100.0 * progress.Bytes / Math.Max(1, progress.TotalBytes);
            }

            return await work;
        });

        async Task<bool> IsRunningAsync() => await Task.WhenAny(work, Task.Delay(200)) != work;
    }

    public static string Describe(TransferProgress progress) => progress.Phase
        + (progress.Bytes > 0 ? $": {ByteText.Of(progress.Bytes)}" : "")
        + (progress.Bytes > 0 && progress.TotalBytes >= progress.Bytes ? $" of {ByteText.Of(progress.TotalBytes)}" : "")
        + (progress.TimeLeft is { } left ? $", {left.TotalSeconds:0} s left" : "")
        + (progress.TotalKeys > 0 ? $", {progress.Keys:N0} of {Plural.WithSeparators(progress.TotalKeys, "key")}" : "");
}
