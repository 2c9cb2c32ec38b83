using System.Text.RegularExpressions;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Live;

/// <summary>Prints what the operator is waiting for, each message once.</summary>
sealed partial class OperatorWaits(Action<string> say)
{
    readonly HashSet<string> _said = [];

    /// <summary>Returns the operator's Reconciling or Stalled message, or null if there is none.</summary>
    public static string? Find(ClusterView view) => view.Observation.Cluster.Status?.Conditions
        .FirstOrDefault(one => one is { Type: Conditions.Reconciling or Conditions.Stalled, Status: "True" })?.Message;

    public void Tell(string wait)
    {
        if (_said.Add(Figures().Replace(wait, "")))
        {
            say($"Waiting: {wait}");
        }
    }

    /// <summary>Matches countdowns and amounts, but not the numbers in a pod's name.</summary>
    [GeneratedRegex(@"(?<![\w-])\d+")]
    private static partial Regex Figures();
}
