using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Raises cluster-node-timeout on all servers while a large key moves. The key blocks its source and target, which the
/// others would otherwise mark as failed. The old value is first saved in an annotation on the source's StatefulSet, so
/// that it can be restored if the operator dies.
/// </summary>
sealed class NodeTimeouts(StepContext context, ObjectReference set)
{
    public const string Directive = "cluster-node-timeout";

    /// <summary>The timeout for a quick command.</summary>
    public static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(1);

    static readonly RedisCommand<IReadOnlyDictionary<string, string>> Get = ServerCommands.ConfigGet(Directive);

    bool _isRaisedByOther;

    /// <summary>Reads the server's current cluster-node-timeout.</summary>
    public static async Task<TimeSpan> ReadAsync(IRedisSession session, CancellationToken cancellationToken)
    {
        var replies = await session.ExecuteAsync([Get], CommandTimeout, cancellationToken);
        return Get.Read(replies[0]).TryGetValue(Directive, out var text) && TryParse(text, out var value)
            ? value
            : throw new FormatException($"{session.Endpoint} did not report its {Directive}");
    }

    /// <summary>
    /// Raises cluster-node-timeout on all servers, after saving its old value in a StatefulSet annotation.
    /// </summary>
    /// <returns>Null on success, otherwise the reason for the failure.</returns>
    public async Task<string?> RaiseAsync(
        IReadOnlyList<ServerReference> servers,
        TimeSpan from,
        TimeSpan to,
        CancellationToken cancellationToken)
    {
        _isRaisedByOther = !context.TryClaimNodeTimeouts();
        if (_isRaisedByOther)
        {
            return "another large key is being moved";
        }

        await AnnotateAsync(new(from, context.Time.GetUtcNow()), cancellationToken);
        return await SetAsync(servers, to, cancellationToken);
    }

    /// <summary>
    /// Resets cluster-node-timeout on all servers, then removes the annotation that saved the original value. If a
    /// server rejects the value, the annotation stays and the next reconcile retries.
    /// </summary>
    /// <returns>Null on success or if another move raised the timeout, otherwise the reason for the failure.</returns>
    public async Task<string?> RestoreAsync(
        IReadOnlyList<ServerReference> servers,
        TimeSpan value,
        CancellationToken cancellationToken)
    {
        if (_isRaisedByOther)
        {
            return null;
        }

        var refusal = await SetAsync(servers, value, cancellationToken);
        if (refusal is null)
        {
            await AnnotateAsync(null, cancellationToken);
        }

        return refusal;
    }

    /// <summary>
    /// Sets cluster-node-timeout on the servers, without touching the annotation that saves its original value. Returns
    /// null on success, or the first error.
    /// </summary>
    public async Task<string?> SetAsync(
        IReadOnlyList<ServerReference> servers,
        TimeSpan value,
        CancellationToken cancellationToken)
    {
        RedisCommand[] commands = [ServerCommands.ConfigSet(Directive, Text(value))];
        var refusals = await Task.WhenAll(servers.Select(SetOneAsync));
        return refusals.FirstOrDefault(refusal => refusal is not null);

        async Task<string?> SetOneAsync(ServerReference server)
        {
            try
            {
                var answer = await context.ExecuteAsync(server, _ => null, commands, cancellationToken);
                return answer.Replies is not [var reply, ..] ? answer.Reason
                    : reply.IsError ? $"{server} did not take {Directive} {Text(value)}: {reply.ErrorText}"
                    : null;
            }
            catch (RedisException e)
            {
                return e.Message;
            }
        }
    }

    Task AnnotateAsync(RaisedTimeout? raised, CancellationToken cancellationToken) =>
        set.AnnotateAsync<V1StatefulSet>(context.Kubernetes, RaisedTimeout.Annotation.To(raised), cancellationToken);

    static string Text(TimeSpan value) => $"{(long)value.TotalMilliseconds}";

    static bool TryParse(string text, out TimeSpan value)
    {
        var isNumber = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds);
        value = TimeSpan.FromMilliseconds(milliseconds);
        return isNumber;
    }
}
