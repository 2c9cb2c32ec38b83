using Slotwise.Tools.Status;

namespace Slotwise.Tools.Live;

/// <summary>One command's connections. Their timeouts exceed the operator's, as servers may be slow.</summary>
sealed class ServerSessions : IAsyncDisposable
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    public ServerSessions(RedisCredentials? login, TimeSpan timeout)
    {
        Login = login;
        Options = new() { ConnectTimeout = TimeSpan.FromSeconds(1), CommandTimeout = timeout };
        Pool = new(Options);
    }

    public RedisCredentials? Login { get; }

    public RedisConnectionOptions Options { get; }

    public RedisConnectionPool Pool { get; }

    public TimeSpan CommandTimeout => Options.CommandTimeout;

    public List<ServerClient> Of(ClusterSnapshot snapshot) =>
    [
        .. from pod in snapshot.Pods
           let master = snapshot.MasterOf(pod.Shard)
           let endpoint = pod.Endpoint is { } address ? snapshot.Forward?.Invoke(address) ?? address : pod.Endpoint
           select new ServerClient(pod.Name, pod.Shard, pod.Name == master?.Name, endpoint, this)
           {
               Slots = master?.Server?.Myself.Slots ?? SlotSet.Empty,
               IsInSync = pod.Server?.Info.IsMasterLinkUp == true,
           },
    ];

    public List<ServerClient> Of(ClusterView view, LiveCluster live) =>
    [
        .. from pod in view.Observation.Pods
           let master = view.MasterOf(pod.Shard)
           let endpoint = pod.Endpoint is { } address ? live.Forward?.Invoke(address) ?? address : pod.Endpoint
           select new ServerClient(pod.Name, pod.Shard, pod.Name == master?.Pod.Name, endpoint, this)
           {
               Slots = master?.Server.Slots ?? SlotSet.Empty,
               IsInSync = pod.Server?.Info.IsMasterLinkUp == true,
           },
    ];

    public ValueTask DisposeAsync() => Pool.DisposeAsync();
}
