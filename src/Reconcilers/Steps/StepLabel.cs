using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Identifies a step in the log.</summary>
/// <param name="Name">
/// The kind of step, such as <c>promote-replica</c>. Users filter by it, so it must not change when a type is renamed.
/// </param>
/// <param name="Targets">
/// The names of the objects that the step acts on, where these can belong to a shard. A pod stands for its server.
/// </param>
public sealed record StepLabel(string Name, params IEnumerable<string?> Targets)
{
    public StepLabel(string name, IEnumerable<ServerReference> servers)
        : this(name, servers.Select(server => server.Pod))
    {
    }
}
