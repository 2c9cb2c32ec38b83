using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>
/// The open connections, up to a limit. When full, it evicts the oldest that has sent no command, so that idle
/// unauthenticated connections cannot lock clients out.
/// </summary>
sealed class ClientList(GatewayOptions options, SettingsFile settings)
{
    /// <summary>Headroom above the limit, for health checks and the operator's route probe.</summary>
    public const int Spare = 100;

    readonly Dictionary<ClientConnection, LinkedListNode<ClientConnection>> _all = [];
    readonly LinkedList<ClientConnection> _silent = [];

    public int Limit => settings.Current.Tls is null ? options.MaxConnections : options.MaxTlsConnections;

    public ClientConnection Add(GatewayRoute route)
    {
        lock (_all)
        {
            if (_all.Count >= Limit + Spare && _silent.Count >= Spare)
            {
                Remove(_silent.First!.Value);
            }

            var client = new ClientConnection(route);
            _all[client] = _silent.AddLast(client);
            return client;
        }
    }

    /// <summary>Admits a client that has sent its first command, unless the limit is reached.</summary>
    public bool TryAdmit(ClientConnection client)
    {
        lock (_all)
        {
            if (_all.Count - _silent.Count >= Limit || !_all.TryGetValue(client, out var node))
            {
                return false;
            }

            _silent.Remove(node);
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

        client.Cut();
    }

    public ClientConnection[] ToArray()
    {
        lock (_all)
        {
            return [.. _all.Keys];
        }
    }
}
