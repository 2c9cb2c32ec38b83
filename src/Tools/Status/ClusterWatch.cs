using Spectre.Console;

namespace Slotwise.Tools.Status;

/// <summary>
/// Polls a cluster and shows changes until cancelled. With <paramref name="readyWithin"/>, it returns once the cluster
/// is ready, and fails after that time.
/// </summary>
sealed class ClusterWatch(Func<CancellationToken, Task<ClusterPicture>> readAsync, TimeProvider time, TimeSpan? readyWithin)
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    readonly long _start = time.GetTimestamp();
    readonly MoveRate _moves = new(time);

    /// <summary>Prints a line for every change, and the complete state at the end.</summary>
    /// <exception cref="UserErrorException">The cluster was not ready in time.</exception>
    public async Task WriteLinesAsync(TextWriter output, CancellationToken cancellationToken)
    {
        string? written = null;
        ClusterPicture? last = null;
        void Write(string line)
        {
            if (line != written)
            {
                written = line;
                output.WriteLine($"{Elapsed()}  {line}");
                output.Flush();
            }
        }

        var isReady = await LookAsync(
            picture =>
            {
                last = picture;
                Write(ClusterText.Progress(picture));
            },
            Write,
            cancellationToken);
        if (last is not null)
        {
            await output.WriteAsync("\n" + ClusterText.Full(last));
        }

        await EndAsync(isReady, last, output);
    }

    /// <summary>Shows a view that is redrawn in place.</summary>
    /// <exception cref="UserErrorException">The cluster was not ready in time.</exception>
    public async Task ShowLiveAsync(CancellationToken cancellationToken)
    {
        ClusterPicture? last = null;
        var isReady = false;
        await AnsiConsole.Live(new Text("")).Overflow(VerticalOverflow.Crop).Cropping(VerticalOverflowCropping.Bottom).StartAsync(async screen =>
            isReady = await LookAsync(
                picture =>
                {
                    last = picture;
                    var view = LiveView.Build(picture);
                    var isWaiting = readyWithin is not null && !picture.IsReady;
                    screen.UpdateTarget(isWaiting ? new Rows(view, new Text($"Waited {Elapsed().Trim()}")) : view);
                },
                trouble => screen.UpdateTarget(new Text(trouble)),
                cancellationToken));
        await EndAsync(isReady, last, Console.Out);
    }

    /// <returns>Whether the cluster became ready. Always false for an indefinite watch.</returns>
    async Task<bool> LookAsync(Action<ClusterPicture> show, Action<string> showTrouble, CancellationToken cancellationToken)
    {
        var wasRead = false;
        try
        {
            while (readyWithin is null || time.GetElapsedTime(_start) < readyWithin)
            {
                try
                {
                    var picture = await readAsync(cancellationToken);
                    wasRead = true;
                    show(picture with { Moves = _moves.Observe(picture.Resource.Status?.Operation) });
                    if (readyWithin is not null && picture.IsReady)
                    {
                        return true;
                    }
                }
                catch (KubernetesUnreachableException error) when (wasRead)
                {
                    // Keep watching through an API server restart.
                    showTrouble(error.Message);
                }

                await Task.Delay(Interval, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested && readyWithin is null)
        {
            // Ctrl-C is the normal way to stop a watch, but it fails a wait for readiness.
        }

        return false;
    }

    async Task EndAsync(bool isReady, ClusterPicture? last, TextWriter output)
    {
        if (isReady)
        {
            await output.WriteLineAsync($"Ready after {Elapsed().Trim()}.");
        }
        else if (readyWithin is not null)
        {
            throw new UserErrorException($"not Ready after {Elapsed().Trim()}: {(last is null ? "it could not be read" : ClusterText.State(last))}");
        }
    }

    string Elapsed() => $"{time.GetElapsedTime(_start).TotalSeconds,6:0.0} s";
}
