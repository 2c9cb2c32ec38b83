using Slotwise.Entities;
using Slotwise.Simulation.World;
using Slotwise.Tools.Following;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>The real <c>slotwise promote</c>, in a terminal that can be interrupted or closed.</summary>
sealed class SimulatedCommand : IDisposable
{
    readonly CancellationTokenSource _interrupt = new();
    readonly StringWriter _output = new();
    readonly Process _process;
    Task? _running;

    public SimulatedCommand(ClusterCase world, Promotion way, string[] accepted)
    {
        _process = new Process(world.Simulator, "terminal");
        var run = new PromoteRun(world.Kubernetes.Api.Connect(_process, "user"), world.Cluster, _output, _process.Time);
        _process.Start(() => _running = run.RunAsync(way, accepted, _interrupt.Token));
    }

    public bool HasEnded => !_process.IsAlive;

    public bool SaysPromoted => _running is { IsCompletedSuccessfully: true };

    public bool SaysNotPromoted => Said.Contains("is not promoted, and goes on", StringComparison.Ordinal);

    public string Said => $"{_output}{_running?.Exception?.InnerException?.Message}";

    public void Interrupt() => _process.Post(_ => _interrupt.Cancel(), null);

    public void Kill() => _process.Kill();

    public void Dispose()
    {
        _interrupt.Dispose();
        _output.Dispose();
    }
}
