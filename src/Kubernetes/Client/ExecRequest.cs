namespace Slotwise.Kubernetes.Client;

/// <summary>A command to start in a container. A terminal merges standard error into standard output.</summary>
public sealed record ExecRequest(string Container, IReadOnlyList<string> Command, bool HasInput, bool HasTerminal);
