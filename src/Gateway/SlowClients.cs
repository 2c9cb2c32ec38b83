namespace Slotwise.Gateway;

/// <summary>The clients that do not take their replies as fast as they come. Each holds a buffer, and the memory has room for those of a third of all clients.</summary>
sealed class SlowClients(ClientList clients, GatewayLog log)
{
    const int Share = 3;

    int _count;

    /// <summary>Waits for a write that did not end at once. A client for whose buffer there is no room is cut off.</summary>
    public async ValueTask WaitAsync(ValueTask write, ClientConnection client)
    {
        var limit = clients.Limit / Share;
        if (Interlocked.Increment(ref _count) > limit)
        {
            Interlocked.Decrement(ref _count);
            log.TooSlow(limit);
            client.Cut();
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
