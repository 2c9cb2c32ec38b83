using System.Buffers;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;

namespace Slotwise.Tools.Cli;

/// <summary>Connects the user's terminal to redis-cli running in a pod, over a Kubernetes exec WebSocket.</summary>
sealed class RemoteTerminal(WebSocket socket, bool isTerminal)
{
    // The channels of the Kubernetes exec protocol. Each WebSocket message starts with its channel number.
    const byte Input = 0;
    const byte Output = 1;
    const byte Status = 3;
    const byte Size = 4;
    const byte Mark = 30;

    static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    (int Width, int Height) _size;

    /// <param name="secret">
    /// The encoded password, sent when PodPrompt's script prints its first marker byte. Its echo, up to the second
    /// marker, is hidden.
    /// </param>
    public async Task<int> RunAsync(string secret, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(StartTimeout);
        await using var output = Console.OpenStandardOutput();
        await using var errors = Console.OpenStandardError();
        try
        {
            for (var marks = 0; ;)
            {
                var (channel, bytes) = await ReceiveAsync(limit.Token);
                if (channel == Status)
                {
                    return ExitCodeOf(JsonNode.Parse(bytes.Span));
                }

                for (; channel == Output && marks < 2 && !bytes.IsEmpty; bytes = bytes[1..])
                {
                    marks += bytes.Span[0] == Mark ? 1 : 0;
                    await (bytes.Span[0] == Mark ? AnswerAsync(marks) : Task.CompletedTask);
                }

                await (channel == Output ? output : errors).WriteAsync(bytes, token);
            }
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            throw new UserErrorException("the connection through the API server has ended: try again", error);
        }

        async Task AnswerAsync(int mark)
        {
            if (mark == 1)
            {
                await ResizeAsync();
                await SendAsync(Input, Encoding.ASCII.GetBytes(secret));
                return;
            }

            // The task that forwards stdin is not awaited: a read cannot be cancelled, so it runs until exit.
            limit.CancelAfter(Timeout.Infinite);
            _ = Task.Run(() => isTerminal ? SendKeysAsync() : SendLinesAsync(), token);
        }
    }

    /// <summary>Returns the client's exit code. The client has already printed any error.</summary>
    static int ExitCodeOf(JsonNode? status) => $"{status?["status"]}" == "Success" ? 0
        : int.TryParse($"{status?["details"]?["causes"]?[0]?["message"]}", out var code) ? code
        : throw new UserErrorException($"the prompt has failed: {status?["message"]}");

    static string SequenceOf(ConsoleKeyInfo key) => key.Key switch
    {
        ConsoleKey.UpArrow => "\e[A",
        ConsoleKey.DownArrow => "\e[B",
        ConsoleKey.RightArrow => "\e[C",
        ConsoleKey.LeftArrow => "\e[D",
        ConsoleKey.Home => "\e[H",
        ConsoleKey.End => "\e[F",
        ConsoleKey.Delete => "\e[3~",
        ConsoleKey.Enter => "\r",
        _ => key.KeyChar == 0 ? "" : $"{key.KeyChar}",
    };

    async Task SendKeysAsync()
    {
        Console.TreatControlCAsInput = true;
        while (true)
        {
            var typed = SequenceOf(Console.ReadKey(intercept: true));
            typed += typed is [var first] && char.IsHighSurrogate(first) ? Console.ReadKey(true).KeyChar : "";
            await ResizeAsync();
            await SendAsync(Input, Encoding.UTF8.GetBytes(typed));
        }
    }

    /// <summary>Forwards piped input and then <c>quit</c>, as the exec protocol cannot close stdin.</summary>
    async Task SendLinesAsync()
    {
        await using var input = Console.OpenStandardInput();
        var buffer = new byte[16 << 10];
        for (int count; (count = await input.ReadAsync(buffer)) > 0;)
        {
            await SendAsync(Input, buffer[..count]);
        }

        await SendAsync(Input, [.. "\nquit\n"u8]);
    }

    async Task ResizeAsync()
    {
        if (isTerminal && (TextLayout.TerminalWidth!.Value, Console.WindowHeight) is var size && size != _size)
        {
            _size = size;
            await SendAsync(Size, Encoding.ASCII.GetBytes($$"""{"Width":{{_size.Width}},"Height":{{_size.Height}}}"""));
        }
    }

    ValueTask SendAsync(byte channel, byte[] bytes) =>
        socket.SendAsync(new ReadOnlyMemory<byte>([channel, .. bytes]), WebSocketMessageType.Binary, true, default);

    /// <summary>Receives the next non-empty message.</summary>
    async Task<(byte Channel, Memory<byte> Bytes)> ReceiveAsync(CancellationToken token)
    {
        for (var message = new ArrayBufferWriter<byte>(); ;)
        {
            var part = await socket.ReceiveAsync(message.GetMemory(4096), token);
            if (part.MessageType == WebSocketMessageType.Close)
            {
                throw new WebSocketException();
            }

            message.Advance(part.Count);
            if (part.EndOfMessage && message.WrittenCount > 1)
            {
                return (message.WrittenSpan[0], message.WrittenSpan[1..].ToArray());
            }

            message = part.EndOfMessage ? new() : message;
        }
    }
}
