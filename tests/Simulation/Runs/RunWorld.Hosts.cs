namespace Slotwise.Simulation.Runs;

/// <summary>What clouds do to hosts.</summary>
public sealed partial class RunWorld
{
    static readonly TimeSpan Shutdown = TimeSpan.FromSeconds(15);

    public void ShutHostDown(int host, TimeSpan lasts)
    {
        var machine = Kubernetes.Hosts[host];
        foreach (var pod in machine.Pods.Values.Where(pod => PlaceOf(pod.Name) is not null).ToList())
        {
            Dismiss(pod, losesVolume: !HasVolume(pod.Name));
            Hurt([pod.Name], TimeSpan.Zero, losesMemory: true, losesVolume: !HasVolume(pod.Name));
        }

        Simulator.After(Shutdown, () => TurnHostOff(host, lasts - Shutdown));
        machine.ShutDown(Shutdown);
    }

    public void RemoveHost(int host, TimeSpan lasts)
    {
        TurnHostOff(host, lasts);
        Kubernetes.Hosts[host].Remove();
    }
}
