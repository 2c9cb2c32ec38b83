using Slotwise.Data.History.Archiving;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.History;

sealed class RunningArchiver : IAsyncDisposable
{
    readonly CancellationTokenSource _stop = new();
    readonly CancellationTokenSource _kill = new();
    readonly Archiver _archiver;
    readonly Task _running;

    public RunningArchiver(Archiver archiver)
    {
        _archiver = archiver;
        _running = archiver.RunAsync(_stop.Token, _kill.Token);
    }

    public ArchiveReport Report => _running.IsFaulted ? throw _running.Exception : _archiver.Report;

    /// <summary>A stored second that has all writes from before this call, and none from after it.</summary>
    public async Task<DateTimeOffset> AwaitSecondAsync()
    {
        var now = DateTimeOffset.UtcNow.AddMilliseconds(100);
        await ArchiveRig.UntilAsync(() => Report.History.ArchivedUntil > now);
        return Report.History.ArchivedUntil!.Value;
    }

    public Task AwaitProblemAsync(string words) => ArchiveRig.UntilAsync(() => Report.Problem?.Contains(words) == true);

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    /// <summary>What it has not stored is lost.</summary>
    public async Task KillAsync()
    {
        await _kill.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _stop.Dispose();
        _kill.Dispose();
    }
}
