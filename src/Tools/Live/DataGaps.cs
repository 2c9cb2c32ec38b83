namespace Slotwise.Tools.Live;

/// <summary>Collects the data that a command could not get. Pods with the same reason share a line.</summary>
sealed class DataGaps
{
    readonly List<(string? Pod, string Reason)> _gaps = [];

    public IReadOnlyList<string> Lines =>
    [
        .. from gap in _gaps.OrderBy(gap => gap.Pod, StringComparer.Ordinal)
           group gap.Pod by gap.Reason into same
           let pods = string.Join(", ", same.OfType<string>().Distinct())
           select pods == "" ? same.Key : $"{pods}: {same.Key}",
    ];

    public void Add(string? pod, string reason)
    {
        lock (_gaps)
        {
            _gaps.Add((pod, reason));
        }
    }

    /// <summary>
    /// Runs a query. On failure, records which data is missing and returns null. The server's error text is dropped, as
    /// it can quote a key.
    /// </summary>
    public async Task<T?> TryAsync<T>(ServerClient server, string what, Func<Task<T>> query)
        where T : class?
    {
        try
        {
            return await query();
        }
        catch (RedisException error)
        {
            Add(server.Pod, $"no {what}, as {Explain(error, server)}");
            return null;
        }
    }

    static string Explain(RedisException error, ServerClient server) => error switch
    {
        RedisServerException { Code: "BUSY" } => "the server is busy with a script",
        RedisServerException { Code: "LOADING" } => "the server is loading its keys",
        RedisServerException { Code: "NOPERM" } =>
            $"the ACL of user {server.Sessions.Login?.User ?? AclUser.Default} forbids that",
        RedisAuthenticationException or RedisServerException { Code: "NOAUTH" } => "the server refuses the login",
        RedisServerException refusal => $"the server answers {refusal.Code}",
        RedisConnectionException { IsRefused: true } => "the server is down",
        RedisTimeoutException => "the server does not answer in time",
        _ => server.Endpoint is null ? "the pod has no address" : "the connection has failed",
    };
}
