using Slotwise.Reconcilers.Slots;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Scaling;

public sealed class SetSlotRetryTests
{
    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(3, 0, 3)]
    [InlineData(int.MaxValue, 0, 12)]
    [InlineData(int.MaxValue, 1000, 3)]
    public void Attempts_repeat_in_the_simulated_process_until_one_succeeds_or_3_s_have_passed(
        int succeeding, int attemptMilliseconds, int attempts)
    {
        var simulator = new Simulator(1);
        var process = new Process(simulator, "operator");
        var began = simulator.Now;
        List<(double, SynchronizationContext?)> starts = [];

        process.Start(() => SetSlotRetry.RunAsync(AttemptAsync, process.Time));
        simulator.Run(() => Task.Delay(TimeSpan.FromSeconds(10), simulator.Time));

        Assert.False(process.IsAlive);
        Assert.Equal(
            Enumerable.Range(0, attempts)
                .Select(index => (index * (250.0 + attemptMilliseconds), (SynchronizationContext?)process)),
            starts);

        async Task<bool> AttemptAsync()
        {
            starts.Add(((simulator.Now - began).TotalMilliseconds, SynchronizationContext.Current));
            await Task.Delay(TimeSpan.FromMilliseconds(attemptMilliseconds), process.Time);
            return starts.Count == succeeding;
        }
    }
}
