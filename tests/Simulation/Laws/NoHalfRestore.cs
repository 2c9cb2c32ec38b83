using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Workers;

namespace Slotwise.Simulation.Laws;

/// <summary>No server lets a client in while a master holds a part of a restore.</summary>
sealed class NoHalfRestore() : Law("19", "no client sees half a restore")
{
    public override void Tick()
    {
        if (World.OpenDuringRestore is { } master)
        {
            Violated(master, "lets clients read while an exact restore writes", "they take a half for the whole");
        }

        if (World.IsHalfRestored
            && World.Servers.Any(server => !World.SlotsOf(server).IsEmpty && PlayedRestore.IsMarked(server))
            && World.Servers.FirstOrDefault(server => server.Users!.IsOn(AclUser.Default)) is { } open)
        {
            Violated(open.Name, "lets clients in during a restore", "they miss keys, and their writes are overwritten");
        }
    }
}
