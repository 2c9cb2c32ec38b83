namespace Slotwise.Kubernetes.Client;

/// <summary>Which part of a container's log to stream.</summary>
/// <param name="Since">The time of the first line, which is rounded down to seconds; null for the whole log.</param>
/// <param name="IsPrevious">Whether to read the run before the container's last restart.</param>
/// <param name="Follows">Whether to wait for new lines until the container exits.</param>
public sealed record LogRequest(string Container, DateTimeOffset? Since, bool IsPrevious, bool Follows);
