namespace Slotwise.Reconcilers.State;

/// <summary>
/// Detects a server that blocks full syncs. A new, empty server has the Service address of its predecessor. A replica
/// of that predecessor may have been unreachable when gate.sh checked, and would sync from the empty server on its
/// return. So gate.sh starts the server with an endless sync delay: the replica waits, and keeps its keys (law 5).
/// </summary>
/// <remarks>A comment in gate.sh cites this file as CopyHold.cs.</remarks>
public static class FullSyncBlock
{
    public const string DelayDirective = "repl-diskless-sync-delay";
    public const string InfiniteDelay = "2147483647";

    public static bool IsActive(ServerObservation server) =>
        server.Config.GetValueOrDefault(DelayDirective) == InfiniteDelay;

    /// <summary>
    /// Whether changing the directive would let replicas sync from this server, which was started empty with an endless
    /// sync delay so that they keep their keys.
    /// </summary>
    public static bool DependsOn(ServerObservation server, string directive) =>
        directive is DelayDirective or "repl-diskless-sync" or "repl-diskless-sync-max-replicas" && IsActive(server);
}
