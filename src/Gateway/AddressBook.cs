using Slotwise.Redis.Relays;

namespace Slotwise.Gateway;

/// <summary>Translates a server's hostname or IP to its pod, and then to that pod's external address.</summary>
sealed class AddressBook(SettingsFile settings, ServerFinder finder) : IAddressBook
{
    /// <summary>How long an IP that matches no pod is remembered, so that not every reply awaits a refresh.</summary>
    static readonly TimeSpan UnknownFor = TimeSpan.FromSeconds(10);

    readonly Dictionary<string, long> _unknownSince = [];

    public async ValueTask<RedisEndpoint?> FindAsync(string ip, string hostname, CancellationToken cancellationToken)
    {
        var pod = hostname.Length > 0 ? settings.Current.PodOf(hostname) : finder.Map.PodAt(ip);
        if (pod is null && hostname.Length == 0 && ip.Length > 0 && !IsCachedAsUnknown(ip))
        {
            await finder.RefreshAsync(cancellationToken);
            pod = finder.Map.PodAt(ip);
            if (pod is null)
            {
                RecordUnknown(ip);
            }
        }

        return pod is not null && settings.Current.RouteTo(pod) is { Host: { } host } route ? new RedisEndpoint(host, route.Port) : null;
    }

    static bool IsRecent(long timestamp) => TimeProvider.System.GetElapsedTime(timestamp) < UnknownFor;

    bool IsCachedAsUnknown(string ip)
    {
        lock (_unknownSince)
        {
            return _unknownSince.TryGetValue(ip, out var since) && IsRecent(since);
        }
    }

    void RecordUnknown(string ip)
    {
        lock (_unknownSince)
        {
            foreach (var (old, _) in _unknownSince.Where(entry => !IsRecent(entry.Value)))
            {
                _unknownSince.Remove(old);
            }

            _unknownSince[ip] = TimeProvider.System.GetTimestamp();
        }
    }
}
