namespace Slotwise.Reconcilers.State;

/// <summary>
/// Detects a server that blocks full syncs. A new, empty server has the Service address of its predecessor. A replica
/// of that predecessor may have been unreachable when gate.sh checked, and would sync from the empty server on its
/// return. So gate.sh starts the server with an endless sync delay: the replica waits, and keeps its keys (law 5).
/// </summary>
public static class CopyHold
{
    public const string Delay = "repl-diskless-sync-delay";
    public const string Endless = "2147483647";

    public static bool IsOn(ServerObservation server) => server.Config.GetValueOrDefault(Delay) == Endless;

    /// <summary>Whether changing the directive would end this server's block on full syncs.</summary>
    public static bool Needs(ServerObservation server, string directive) =>
        directive is Delay or "repl-diskless-sync" or "repl-diskless-sync-max-replicas" && IsOn(server);
}
