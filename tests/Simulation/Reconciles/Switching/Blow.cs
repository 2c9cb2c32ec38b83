using Slotwise.Data.Following.Switching;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>Something ends during a switchover.</summary>
/// <param name="Point">Counts the moments of the stage: before and after each request, and before each wait.</param>
sealed record Blow(Victim Victim, Stage Stage, int Point);

public enum Victim
{
    Follower,

    /// <summary>By SIGTERM, with time to open the source.</summary>
    FollowerGently,

    /// <summary>The follower stalls, and wakes after another one has taken over.</summary>
    FollowerReplaced,
    Operator,
    Command,

    /// <summary>By Ctrl-C, with time to take the order back.</summary>
    CommandGently,
    SourceMaster,
    SourceReplica,
    ClusterMaster,

    /// <summary>Its successor lacks the last write.</summary>
    ClusterMasterWithWrite,
}

/// <summary>What the source allows, and what its writer does.</summary>
public enum SourceKind
{
    Closable,
    OpenAndQuiet,

    /// <summary>The user has accepted that finding.</summary>
    OpenAndBusy,
}

sealed class BrokenLawException(string law, string how) : Exception($"{law}: {how}")
{
    public const string OneSide = "never two writable sides";
    public const string NoLoss = "no acknowledged write is lost";
    public const string Truth = "what is reported is what happened";
    public const string Ends = "one side takes writes in the end";

    public string Law => law;
}
