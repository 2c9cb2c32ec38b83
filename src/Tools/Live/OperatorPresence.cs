using System.Net;

namespace Slotwise.Tools.Live;

/// <summary>
/// Detects whether an operator manages a cluster, from its connections to the servers or the status'
/// observedGeneration. The lease is no evidence: there may be none, or the user may not read it.
/// </summary>
sealed class OperatorPresence(LiveApi api, IRedisServers redis, ClusterView view)
{
    const int ServersQueried = 3;
    const int MaxPolls = 4;

    /// <summary>
    /// The minimum age at which a loopback connection counts as the operator's. Scripts and port-forwards connect over
    /// loopback only briefly, while an operator behind a service mesh stays connected.
    /// </summary>
    const int ShortLivedSeconds = 10;

    /// <summary>The interval between checks for a running operator, which gets 1.5 s in total to show up.</summary>
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(0.5);

    static readonly RedisCommand ClientList = new("CLIENT", "LIST", "TYPE", "normal");

    /// <summary>
    /// Whether a CLIENT LIST reply has an operator's connection. Ignores the addresses of the cluster's pods, whose
    /// probes and hooks use the same login.
    /// </summary>
    public static bool ListsOperator(string clients, IReadOnlyList<string?> pods) => clients.Split('\n').Select(line => line.Split(' ')).Any(fields =>
        Field(fields, "user") == Credentials.OperatorUser
        && IPEndPoint.TryParse(Field(fields, "addr") ?? "", out var peer)
        && !pods.Contains(peer.Address.ToString())
        && !(IPAddress.IsLoopback(peer.Address) && int.TryParse(Field(fields, "age"), CultureInfo.InvariantCulture, out var age) && age < ShortLivedSeconds));

    public async Task<string?> FindAbsenceAsync(CancellationToken cancellationToken)
    {
        var key = view.Observation.Key;
        for (var poll = 1; ; poll++)
        {
            var evidence = await FindEvidenceAsync(cancellationToken);
            if (evidence is null || poll == MaxPolls)
            {
                return evidence is null
                    ? null
                    : $"no operator manages {key.Name}: {evidence}; start it, or have it watch namespace "
                        + $"{key.Namespace} (kubectl get pods -A -l app.kubernetes.io/name=slotwise)";
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    static string? Field(string[] fields, string name) =>
        fields.FirstOrDefault(field => field.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..].TrimEnd('\r');

    async Task<string?> FindEvidenceAsync(CancellationToken cancellationToken)
    {
        var oldest = view.Members.OrderByDescending(member => member.Server.Info.Uptime).Take(ServersQueried);
        var answers = (await Task.WhenAll(oldest.Select(member => IsConnectedAsync(member, cancellationToken)))).OfType<bool>().ToList();
        if (answers.Count > 0)
        {
            return answers.Contains(true) ? null : "none is connected to its servers";
        }

        var cluster = await api.GetClusterAsync(view.Observation.Key, cancellationToken);
        return cluster.Status?.ObservedGeneration is { } seen && seen >= cluster.Metadata.Generation
            ? null
            : $"its status says nothing of generation {cluster.Metadata.Generation ?? 1}";
    }

    /// <summary>
    /// Whether this server's CLIENT LIST shows an operator's connection, or null if unknown. Logs in as an application,
    /// because the operator's user may not list clients.
    /// </summary>
    async Task<bool?> IsConnectedAsync(Member member, CancellationToken cancellationToken)
    {
        try
        {
            // Close the CLI's own connection first: it uses the operator's login, and would be mistaken for it.
            redis.Forget(member.Pod.Uid);
            var server = redis.Get(member.Reference.Endpoint, $"{member.Pod.Uid}/clients", FindClientLogin());
            var reply =
                (await server.ExecuteAsync([ClientList], ForwardedServers.ConnectTimeout, cancellationToken))[0];
            return reply.IsError ? null : ListsOperator(reply.AsText() ?? "", [.. view.Observation.Pods.Select(pod => pod.Address)]);
        }
        catch (RedisException)
        {
            return null;
        }
    }

    RedisCredentials? FindClientLogin()
    {
        if (view.Spec.Auth is not { Enabled: true } auth)
        {
            return null;
        }

        var source = auth.PasswordSecret ?? new SecretKeyReference { Name = ClusterNames.AuthSecret(view.Observation.Key.Name), Key = Credentials.ClientPasswordKey };
        var secret = view.Observation.ReferencedSecrets.GetValueOrDefault(source.Name)
            ?? view.Observation.Objects.Secrets.FirstOrDefault(owned => owned.Metadata.Name == source.Name);
        return Credentials.Read(secret, source.Key) is { } password
            ? new RedisCredentials(AclUser.Default, password.TrimEnd('\r', '\n'))
            : null;
    }
}
