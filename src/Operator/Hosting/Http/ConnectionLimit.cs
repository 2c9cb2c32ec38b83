using Microsoft.AspNetCore.Connections;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>Closes new connections while a port is at its limit. Kestrel's own limit covers all ports.</summary>
sealed class ConnectionLimit(ConnectionDelegate next, int limit)
{
    int _open;

    public async Task OnConnectedAsync(ConnectionContext connection)
    {
        try
        {
            if (Interlocked.Increment(ref _open) <= limit)
            {
                await next(connection);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }
}
