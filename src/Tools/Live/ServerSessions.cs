using Slotwise.Tools.Status;

namespace Slotwise.Tools.Live;

/// <summary>One command's connections. Their timeouts exceed the operator's, as servers may be slow.</summary>
sealed class ServerSessions : IAsyncDisposable
{
    public static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(10);

    public ServerSessions(RedisCredentials? login, TimeSpan patience)
    {
        Login = login;
        Options = new() { ConnectTimeout = TimeSpan.FromSeconds(1), CommandTimeout = patience };
        Pool = new(Options);
    }

    public RedisCredentials? Login { get; }

    public RedisConnectionOptions Options { get; }

    public RedisConnectionPool Pool { get; }

    public TimeSpan Patience => Options.CommandTimeout;

    public List<AskedServer> Of(ClusterPicture picture) =>
    [
        .. from pod in picture.Pods
           let master = picture.MasterOf(pod.Shard)
           let endpoint = pod.Endpoint is { } address ? picture.Forward?.Invoke(address) ?? address : pod.Endpoint
           select new AskedServer(pod.Name, pod.Shard, pod.Name == master?.Name, endpoint, this)
           {
               Slots = master?.Server?.Myself.Slots ?? SlotSet.Empty,
               IsInSync = pod.Server?.Info.IsMasterLinkUp == true,
           },
    ];

    public List<AskedServer> Of(ClusterView view, LiveCluster live) =>
    [
        .. from pod in view.Observation.Pods
           let master = view.MasterOf(pod.Shard)
           let endpoint = pod.Endpoint is { } address ? live.Forward?.Invoke(address) ?? address : pod.Endpoint
           select new AskedServer(pod.Name, pod.Shard, pod.Name == master?.Pod.Name, endpoint, this)
           {
               Slots = master?.Server.Slots ?? SlotSet.Empty,
               IsInSync = pod.Server?.Info.IsMasterLinkUp == true,
           },
    ];

    public ValueTask DisposeAsync() => Pool.DisposeAsync();
}
