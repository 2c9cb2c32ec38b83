namespace Slotwise.Reconcilers.State;

/// <summary>
/// A new, empty node has the Service address of its predecessor. A replica of that predecessor may have been silent
/// when the gate asked, and would copy the empty node on its return. So gate.sh starts such a node with an endless
/// delay before every full copy. The replica then waits, and keeps its keys (law 5).
/// </summary>
public static class CopyHold
{
    public const string Delay = "repl-diskless-sync-delay";
    public const string Endless = "2147483647";

    public static bool IsOn(ServerObservation server) => server.Config.GetValueOrDefault(Delay) == Endless;

    /// <summary>Whether another value of the directive would end the hold of this server.</summary>
    public static bool Needs(ServerObservation server, string directive) =>
        directive is Delay or "repl-diskless-sync" or "repl-diskless-sync-max-replicas" && IsOn(server);
}
