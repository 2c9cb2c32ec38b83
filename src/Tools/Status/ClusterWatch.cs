using Spectre.Console;

namespace Slotwise.Tools.Status;

/// <summary>
/// Polls a cluster and shows changes until cancelled. With <paramref name="readyTimeout"/>, it returns once the cluster
/// is ready, and fails after that time.
/// </summary>
sealed class ClusterWatch(
    Func<CancellationToken, Task<ClusterSnapshot>> readAsync, TimeProvider time, TimeSpan? readyTimeout)
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    readonly long _start = time.GetTimestamp();
    readonly MoveRate _moves = new(time);

    /// <summary>Prints a line for every change, and the complete state at the end.</summary>
    /// <exception cref="UserErrorException">The cluster was not ready in time.</exception>
    public async Task WriteLinesAsync(TextWriter output, CancellationToken cancellationToken)
    {
        string? written = null;
        ClusterSnapshot? last = null;
        void Write(string line)
        {
            if (line != written)
            {
                written = line;
                output.WriteLine($"{Elapsed()}  {line}");
                output.Flush();
            }
        }

        var isReady = await PollAsync(
            snapshot =>
            {
                last = snapshot;
                Write(CommandHints.AddContext(ClusterText.Progress(snapshot)));
            },
            Write,
            cancellationToken);
        if (last is not null)
        {
            output.Write("\n" + CommandHints.AddContext(ClusterText.Full(last)));
        }

        await FinishAsync(isReady, last, output);
    }

    /// <summary>Shows a view that is redrawn in place.</summary>
    /// <exception cref="UserErrorException">The cluster was not ready in time.</exception>
    public async Task ShowLiveAsync(CancellationToken cancellationToken)
    {
        ClusterSnapshot? last = null;
        var isReady = false;
        await AnsiConsole.Live(new Text("")).Overflow(VerticalOverflow.Crop).Cropping(VerticalOverflowCropping.Bottom).StartAsync(async screen =>
            isReady = await PollAsync(
                snapshot =>
                {
                    last = snapshot;
                    var view = LiveView.Build(snapshot);
                    var isWaiting = readyTimeout is not null && !snapshot.IsReady;
                    screen.UpdateTarget(isWaiting ? new Rows(view, new Text($"Waited {Elapsed().Trim()}")) : view);
                },
                message => screen.UpdateTarget(new Text(message)),
                cancellationToken));
        await FinishAsync(isReady, last, Console.Out);
    }

    /// <returns>Whether the cluster became ready. Always false for an indefinite watch.</returns>
    async Task<bool> PollAsync(
        Action<ClusterSnapshot> show, Action<string> showError, CancellationToken cancellationToken)
    {
        var wasRead = false;
        try
        {
            while (readyTimeout is null || time.GetElapsedTime(_start) < readyTimeout)
            {
                try
                {
                    var snapshot = await readAsync(cancellationToken);
                    wasRead = true;
                    show(snapshot with { Moves = _moves.Observe(snapshot.Resource.Status?.Operation) });
                    if (readyTimeout is not null && snapshot.IsReady)
                    {
                        return true;
                    }
                }
                catch (KubernetesUnreachableException error) when (wasRead)
                {
                    // Keep watching through an API server restart.
                    showError(error.Message);
                }

                await Task.Delay(Interval, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested && readyTimeout is null)
        {
            // Ctrl-C is the normal way to stop a watch, but it fails a wait for readiness.
        }

        return false;
    }

    async Task FinishAsync(bool isReady, ClusterSnapshot? last, TextWriter output)
    {
        if (isReady)
        {
            await output.WriteLineAsync($"Ready after {Elapsed().Trim()}.");
        }
        else if (readyTimeout is not null)
        {
            throw new UserErrorException($"not Ready after {Elapsed().Trim()}: {(last is null ? "it could not be read" : ClusterText.State(last))}");
        }
    }

    string Elapsed() => $"{time.GetElapsedTime(_start).TotalSeconds,6:0.0} s";
}
