using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Slotwise.Applications;

/// <summary>Supplies StackExchange.Redis with its connections, but only to known cluster members.</summary>
sealed class MemberTunnel(Membership membership, Dialer dialer) : Library.Configuration.Tunnel
{
    /// <summary>
    /// Every stream, as the library closes none, and may dial a server twice at once and keep either connection. The
    /// references are weak, so that broken streams do not pile up.
    /// </summary>
    readonly ConditionalWeakTable<Stream, ListedMember> _streams = [];

    readonly ConcurrentDictionary<ListedMember, RedisException> _failures = [];
    volatile bool _isClosed;

    /// <summary>The first server's connection error once all cluster servers have failed to connect, or null.</summary>
    public RedisException? Failure =>
        _failures.Count == membership.Members.Count ? _failures[membership.Members[0]] : null;

    /// <summary>Returns null, so that the library opens no socket itself.</summary>
    public override ValueTask<EndPoint?> GetSocketConnectEndpointAsync(
        EndPoint endpoint, CancellationToken cancellationToken) => ValueTask.FromResult<EndPoint?>(null);

    public override async ValueTask<Stream?> BeforeAuthenticateAsync(
        EndPoint endpoint, Library.ConnectionType connectionType, Socket? socket, CancellationToken cancellationToken)
    {
        // Yield, because the library reconnects inside its failure handler and cannot handle another failure there.
        await Task.Yield();
        var member = membership.At(endpoint) ?? throw new IOException($"{endpoint} is not known yet");
        try
        {
            var stream = await dialer.OpenAsync(member, membership, cancellationToken);
            _streams.Add(stream, member);
            if (_isClosed)
            {
                await stream.DisposeAsync();
            }

            return stream;
        }
        catch (RedisException failure)
        {
            _failures[member] = failure;
            throw;
        }
    }

    /// <summary>Closes the connections to a member. The library then opens new ones.</summary>
    public void Disconnect(ListedMember member)
    {
        foreach (var (stream, _) in _streams.Where(entry => entry.Value == member))
        {
            stream.Dispose();
        }
    }

    public void Close()
    {
        _isClosed = true;
        foreach (var (stream, _) in _streams)
        {
            stream.Dispose();
        }
    }
}
