using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>
/// The open connections, up to a limit. When full, it evicts the oldest that has sent no command, so that idle
/// unauthenticated connections cannot lock clients out.
/// </summary>
sealed class ClientList(GatewayOptions options, SettingsFile settings)
{
    /// <summary>
    /// Extra connections allowed above the client limit, so that health checks and the operator's probe of the
    /// gateway's ports still get through.
    /// </summary>
    public const int Headroom = 100;

    readonly Dictionary<ClientConnection, LinkedListNode<ClientConnection>> _all = [];
    readonly LinkedList<ClientConnection> _pending = [];

    public int Limit => settings.Current.Tls is null ? options.MaxConnections : options.MaxTlsConnections;

    public ClientConnection Add(GatewayRoute route)
    {
        lock (_all)
        {
            if (_all.Count >= Limit + Headroom && _pending.Count >= Headroom)
            {
                Remove(_pending.First!.Value);
            }

            var client = new ClientConnection(route);
            _all[client] = _pending.AddLast(client);
            return client;
        }
    }

    /// <summary>Admits a client that has sent its first command, unless the limit is reached.</summary>
    public bool TryAdmit(ClientConnection client)
    {
        lock (_all)
        {
            if (_all.Count - _pending.Count >= Limit || !_all.TryGetValue(client, out var node))
            {
                return false;
            }

            _pending.Remove(node);
            return true;
        }
    }

    public void Remove(ClientConnection client)
    {
        lock (_all)
        {
            if (_all.Remove(client, out var node))
            {
                node.List?.Remove(node);
            }
        }

        client.Abort();
    }

    public ClientConnection[] ToArray()
    {
        lock (_all)
        {
            return [.. _all.Keys];
        }
    }
}
