using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>What the last probe found at one server. The server's words are those of its last answer.</summary>
public sealed record Pulse(ServerReference Server)
{
    public Reach Reach { get; init; }

    /// <summary>Whether the server was <see cref="Reach.Busy"/> since its last answer.</summary>
    public bool WasBusy { get; init; }

    /// <summary>Whether the last answer is so recent that it came after any silence that is noticed by now.</summary>
    public bool IsFresh { get; init; }

    public NodeId Id { get; init; }

    public RedisInfo Info { get; init; } = RedisInfo.Parse("");

    /// <summary>The value of <see cref="WriteBar.Directive"/>; null before the first answer.</summary>
    public int? Bar { get; init; }

    /// <summary>Whether the server has the directives and the operator's rights that a fence needs.</summary>
    public bool IsPrepared { get; init; }

    /// <summary>Whether the pod is ending, or the server must not be elected for another reason.</summary>
    public bool StandsAside { get; init; }

    /// <summary>For how long the replication offset has stayed the same.</summary>
    public TimeSpan StillFor { get; init; }

    /// <summary>See <see cref="AnswerTimes"/>.</summary>
    public TimeSpan FenceClosesWithin { get; init; } = Fence.ClosesUnmeasuredWithin;

    public bool Answers => Reach == Reach.Answers;

    public override string ToString() => Server.Pod;
}

public enum Reach
{
    NotAsked,
    Answers,

    /// <summary>The connection broke, was refused, or fell silent.</summary>
    Silent,

    /// <summary>The node accepts connections, and the server does not answer them.</summary>
    Busy,

    /// <summary>Not even the node answers.</summary>
    Dark,
}
