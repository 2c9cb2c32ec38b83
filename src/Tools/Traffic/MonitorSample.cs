using System.Text;
using System.Text.RegularExpressions;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

/// <summary>Counts the keys of the commands that MONITOR shows. MONITOR can halve a server's throughput.</summary>
static partial class MonitorSample
{
    /// <summary>The number of commands after which MONITOR stops early, to limit its cost on a busy server.</summary>
    const int MaxCommands = 5000;
    const int MaxBytes = 4 << 20;

    /// <summary>How many words of a MONITOR line are parsed: enough for the first key of common commands.</summary>
    const int MaxArguments = 12;

    public static async Task<List<HotKey>> TakeAsync(
        ServerClient server, CommandTable table, TimeSpan time, CancellationToken token)
    {
        var lines = (await ListenAsync(server, time, token)).Split("\r\n")[..^1];
        if (lines is [['-', .. var error], ..])
        {
            throw new RedisServerException(error);
        }

        var commands = lines
            .Select(line => Word().Matches(line).Take(MaxArguments).Select(word => KeyName.ToBytes(word.Value[1..^1])))
            .Select(Enumerable.ToArray)
            .Where(words => words.Length > 0);
        var calls = await table.DescribeAsync([.. commands], token);
        return
        [
            .. from key in calls.Where(call => call.Key is not null).CountBy(call => KeyName.Of(call.Key))
               select new HotKey(server.Pod, key.Key, "MONITOR") { Share = (double)key.Value / calls.Count },
        ];
    }

    static async Task<string> ListenAsync(ServerClient server, TimeSpan time, CancellationToken token)
    {
        await using var connection = await server.ConnectAsync(token);
        await using var stream = connection.TakeStream();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(token);
        deadline.CancelAfter(time);
        var buffer = new byte[16 << 10];
        var lines = 0;
        var text = new StringBuilder();
        try
        {
            await stream.WriteAsync("MONITOR\r\n"u8.ToArray(), deadline.Token);
            while (lines < MaxCommands
                && text.Length < MaxBytes
                && await stream.ReadAsync(buffer, deadline.Token) is > 0 and var count)
            {
                lines += buffer.AsSpan(0, count).Count((byte)'\n');
                text.Append(Encoding.ASCII.GetString(buffer, 0, count));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            // The time is up, or the server has dropped a reader that was too slow. The lines so far count.
            token.ThrowIfCancellationRequested();
        }

        return text.ToString();
    }

    [GeneratedRegex(@"""(?>[^""\\]+|\\.)*""")]
    private static partial Regex Word();
}
