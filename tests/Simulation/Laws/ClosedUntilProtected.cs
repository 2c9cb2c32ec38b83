using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Laws;

/// <summary>A cluster that shall demand a password is not opened to the outside while one of its servers does not.</summary>
sealed class ClosedUntilProtected() : Law("access", "no cluster is opened before it demands its password")
{
    bool _wantsPassword;

    public override void Planned(ClusterObservation observation, Plan plan) => _wantsPassword = observation.Cluster.Spec.Auth is { Enabled: true };

    public override void BeforeWrite(ObjectWrite write)
    {
        if (_wantsPassword && write is { Verb: "apply", Kind: "Secret" } && write.ObjectName == ClusterNames.Gateway(RunWorld.Key.Name) && World.Published is null
            && World.Servers.FirstOrDefault(server => server.Users!.LetsInWithoutPassword(AclUser.Default)) is { } open)
        {
            Violated(open.Name, "lets everybody in while the cluster is opened", "strangers may read and delete everything");
        }
    }
}
