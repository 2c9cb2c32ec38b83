using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>Ends the <see cref="CopyHold"/> of a node that has its shard's keys, or that leads its shard.</summary>
public static class AllowCopies
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from member in view.Members
           where CopyHold.IsOn(member.Server) && (member.Server.IsInSync || view.LeaderOf(member.Shard) == member)
           let delay = ConfigState.Of(view).FormerValue(CopyHold.Delay) ?? "0"
           where delay != CopyHold.Endless
           select new Announce(member.Reference, CopyHold.Delay, delay),
    ]);
}
