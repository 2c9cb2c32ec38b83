namespace Slotwise.Gateway;

/// <summary>
/// Limits the number of clients that read replies too slowly. Each holds a buffer, and there is only enough memory for
/// a third of all clients to do so.
/// </summary>
sealed class SlowClients(ClientList clients, GatewayLog log)
{
    const int Share = 3;

    int _count;

    /// <summary>Awaits a write that a client is slow to receive. Disconnects it if too many are slow already.</summary>
    public async ValueTask WaitAsync(ValueTask write, ClientConnection client)
    {
        var limit = clients.Limit / Share;
        if (Interlocked.Increment(ref _count) > limit)
        {
            Interlocked.Decrement(ref _count);
            log.TooSlow(limit);
            client.Abort();
            await write;
            return;
        }

        try
        {
            await write;
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }
}
