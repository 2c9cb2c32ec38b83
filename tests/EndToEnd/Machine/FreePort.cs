using System.Net;
using System.Net.Sockets;

namespace Slotwise.EndToEnd.Machine;

static class FreePort
{
    public static int Find()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
