using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.Scenarios.Suite;

/// <summary>The operator of a case: it lives, or is killed again and again.</summary>
sealed class OperatorLife(TestNamespace ns)
{
    /// <summary>How long it lives, from when it begins to look after clusters.</summary>
    static readonly TimeSpan Life = TimeSpan.FromSeconds(2);

    static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(60);

    RunningProgram? _program;

    public async Task StartAsync() => _program = await ns.StartOperatorAsync();

    /// <summary>Kills it at once, and again whenever it has looked after clusters for two seconds, until it is told to let it live.</summary>
    public async Task KillAgainAndAgainAsync(CancellationToken letLive)
    {
        do
        {
            _program!.Kill();
            await StartAsync();
            await Eventually.SeenAsync("the operator has started", StartsWithin, () => Task.FromResult(HasStarted || letLive.IsCancellationRequested ? null : _program!.Tail));
            await Task.Delay(Life, letLive).ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }
        while (!letLive.IsCancellationRequested);
    }

    bool HasStarted => _program!.Tail.Contains(" manages ", StringComparison.Ordinal);
}
