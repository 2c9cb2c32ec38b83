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
    const int Piece = 32 << 10;

    static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(2);

    /// <param name="input">The exec protocol cannot close stdin, so the script must know the length.</param>
    /// <exception cref="IOException">The script failed, or its outcome is unknown.</exception>
    public async Task RunAsync(string script, Stream? input, Stream output, CancellationToken token)
    {
        var exec = new ExecRequest(container, ["sh", "-c", script], HasInput: input is not null, HasTerminal: false);
        using var socket = await api.OpenExecAsync(pod, exec, token);
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(token);
        var sending = SendAsync(input ?? Stream.Null, socket, silence);
        try
        {
            await ReceiveAsync(socket, output, silence);
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            throw new IOException("the connection through the API server has broken or stalled: try again", error);
        }
        finally
        {
            await silence.CancelAsync();
            await Task.WhenAny(sending);
        }
    }

    static async Task SendAsync(Stream input, WebSocket socket, CancellationTokenSource silence)
    {
        var message = new byte[1 + Piece];
        message[0] = Input;
        for (int count; (count = await input.ReadAsync(message.AsMemory(1), silence.Token)) > 0;)
        {
            silence.CancelAfter(LongestSilence);
            await socket.SendAsync(message.AsMemory(0, 1 + count), WebSocketMessageType.Binary, true, silence.Token);
        }
    }

    /// <summary>Receives output until the exit status, which is the last non-empty message.</summary>
    static async Task ReceiveAsync(WebSocket socket, Stream output, CancellationTokenSource silence)
    {
        var buffer = new byte[Piece];
        var status = "";
        var errors = "";
        for (byte? channel = null; status == "" || channel is not null;)
        {
            silence.CancelAfter(LongestSilence);
            var part = await socket.ReceiveAsync(buffer.AsMemory(), silence.Token);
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
                await output.WriteAsync(bytes, silence.Token);
            }
            else if (channel == Status)
            {
                status += Encoding.UTF8.GetString(bytes.Span);
            }
            else if (errors.Length < Piece)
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
