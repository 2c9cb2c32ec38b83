using System.Text;

namespace Slotwise.Tools.PortForward;

/// <summary>
/// Verifies that a server is behind a forwarded connection, which the API server does not report. It sends RESET, which
/// needs no password or permission and changes nothing on a new connection.
/// </summary>
static class ConnectionProbe
{
    const int MaxReplyBytes = 512;

    static readonly byte[] Request = "RESET\r\n"u8.ToArray();

    /// <exception cref="IOException">No server is there, or it takes no more clients.</exception>
    public static async Task VerifyAsync(Stream server, CancellationToken cancellationToken)
    {
        // Ignore a failed write: if the pod's port is closed, it may or may not fail, and the read reports the cause.
        try
        {
            await server.WriteAsync(Request, cancellationToken);
        }
        catch (IOException)
        {
        }

        var answer = new byte[MaxReplyBytes];
        var length = 0;
        while (!answer.AsSpan(0, length).Contains((byte)'\n'))
        {
            length += length < answer.Length && await server.ReadAsync(answer.AsMemory(length), cancellationToken) is > 0 and var read
                ? read
                : throw new IOException("the connection ended without an answer");
        }

        if (answer.AsSpan().StartsWith("-ERR max number of clients"u8))
        {
            throw new IOException(Encoding.UTF8.GetString(answer, 1, length - 1).TrimEnd());
        }
    }
}
