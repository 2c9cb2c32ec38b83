namespace Slotwise.Reconcilers.Steps;

/// <summary>The outcome of a step.</summary>
/// <param name="Message">What was done, or why it was not.</param>
/// <param name="Event">The reason for the Kubernetes event and the log; null to write only a debug log entry.</param>
public sealed record StepOutcome(StepResult Result, string Message, string? Event = null)
{
    /// <summary>Whether the event is a Warning: the step succeeded, but its cause did some harm.</summary>
    public bool IsWarning { get; init; }

    /// <summary>Whether the refusal can clear without any watch event, so every reconcile retries it.</summary>
    public bool RetriesEveryReconcile { get; init; }

    /// <summary>How long to wait before retrying a refused step that is costly; null for the default.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether only an event, not the status, reports the refusal, as the spec is still met.</summary>
    public bool IsEventOnly { get; init; }

    /// <summary>The slots and keys that the step migrated to another shard; null if it sends no keys itself.</summary>
    public MovedData? Moved { get; init; }

    public static StepOutcome Done(string eventReason, string message) => new(StepResult.Done, message, eventReason);

    /// <summary>The cluster had changed since it was observed. The next reconcile decides again.</summary>
    public static StepOutcome Skipped(string message) => new(StepResult.Skipped, message);

    /// <summary>The API server or the Redis server did not answer, or returned a transient error.</summary>
    public static StepOutcome Failed(string message) => new(StepResult.Failed, message);

    /// <summary>
    /// The outcome of a step that must wait, as interrupting replication would make a master refuse writes
    /// (<c>min-replicas-to-write</c>).
    /// </summary>
    public static StepOutcome BlockedByFence(IStep step) =>
        Failed($"cannot {step.Description} yet, as a master's fence could not be lifted: see the cluster's events");

    /// <summary>The API server or the Redis server refused, and will until the user changes something.</summary>
    /// <param name="message">What is wrong and what to do about it.</param>
    /// <param name="reason">One CamelCase word, for the event and the conditions.</param>
    public static StepOutcome Refused(string message, string reason = "Refused") =>
        new(StepResult.Refused, message, reason);

    /// <summary>Returns the outcome of a step that sends commands to one server, all of which must succeed.</summary>
    /// <param name="answer">The replies, or why nothing was sent.</param>
    /// <param name="failure">The start of the message if a command failed.</param>
    /// <param name="done">The outcome if all commands succeeded.</param>
    /// <param name="isHarmless">Whether an error reply only means that its command had nothing left to do.</param>
    public static StepOutcome Of(
        Answer answer,
        string failure,
        StepOutcome done,
        Func<RespValue, bool>? isHarmless = null) =>
        answer.Replies is not { } replies ? Skipped(answer.Reason)
        : replies.FirstOrDefault(reply => reply.IsError && isHarmless?.Invoke(reply) != true) is { IsError: true } error
            ? Failed($"{failure}: {error.ErrorText}")
        : done;
}

/// <summary>The slots that changed their owner, and the number and memory size of the migrated keys.</summary>
public sealed record MovedData(SlotSet Slots, long Keys, long Bytes);

/// <summary>The kinds of step outcome. The factory methods of <see cref="StepOutcome"/> explain each.</summary>
public enum StepResult
{
    Done,
    Skipped,
    Failed,
    Refused,
}
