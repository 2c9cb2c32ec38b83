using System.Net.WebSockets;
using System.Text;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Backups;

/// <summary>Runs scripts in a container, like kubectl exec. A message's first byte is its channel.</summary>
sealed class PodShell(KubernetesApi api, NamespacedName pod, string container)
{
    const byte Input = 0;
    const byte Output = 1;
    const byte Status = 3;
    const int ChunkSize = 32 << 10;

    static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Runs a shell script in the pod's container, and streams its stdin and stdout.</summary>
    /// <param name="input">Its stdin. Kubernetes exec cannot close that, so the script must know the length.</param>
    /// <exception cref="IOException">The script failed, or its outcome is unknown.</exception>
    public async Task RunAsync(string script, Stream? input, Stream output, CancellationToken token)
    {
        var exec = new ExecRequest(container, ["sh", "-c", script], HasInput: input is not null, HasTerminal: false);
        using var socket = await api.OpenExecAsync(pod, exec, token);
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(token);
        var sending = SendAsync(input ?? Stream.Null, socket, idle);
        try
        {
            await ReceiveAsync(socket, output, idle);
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            throw new IOException("the connection through the API server has broken or stalled: try again", error);
        }
        finally
        {
            await idle.CancelAsync();
            await Task.WhenAny(sending);
        }
    }

    static async Task SendAsync(Stream input, WebSocket socket, CancellationTokenSource idle)
    {
        var message = new byte[1 + ChunkSize];
        message[0] = Input;
        for (int count; (count = await input.ReadAsync(message.AsMemory(1), idle.Token)) > 0;)
        {
            idle.CancelAfter(IdleTimeout);
            await socket.SendAsync(message.AsMemory(0, 1 + count), WebSocketMessageType.Binary, true, idle.Token);
        }
    }

    /// <summary>
    /// Copies a Kubernetes exec's stdout until the exit status arrives as the last non-empty message.
    /// </summary>
    static async Task ReceiveAsync(WebSocket socket, Stream output, CancellationTokenSource idle)
    {
        var buffer = new byte[ChunkSize];
        var status = "";
        var errors = "";
        for (byte? channel = null; status == "" || channel is not null;)
        {
            idle.CancelAfter(IdleTimeout);
            var part = await socket.ReceiveAsync(buffer.AsMemory(), idle.Token);
            if (part.MessageType == WebSocketMessageType.Close)
            {
                throw new WebSocketException();
            }

            var bytes = buffer.AsMemory(0, part.Count);
            if (channel is null && !bytes.IsEmpty)
            {
                channel = buffer[0];
                bytes = bytes[1..];
            }

            if (channel == Output)
            {
                await output.WriteAsync(bytes, idle.Token);
            }
            else if (channel == Status)
            {
                status += Encoding.UTF8.GetString(bytes.Span);
            }
            else if (errors.Length < ChunkSize)
            {
                errors += Encoding.UTF8.GetString(bytes.Span);
            }

            channel = part.EndOfMessage ? null : channel;
        }

        if (!status.Contains("\"Success\"", StringComparison.Ordinal))
        {
            throw new IOException((errors == "" ? status : errors).Trim());
        }
    }
}
