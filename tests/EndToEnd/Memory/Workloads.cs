using System.Net.Sockets;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Memory;

/// <summary>What healthy clients do. Each workload throws at its first error or closed connection.</summary>
static class Workloads
{
    /// <summary>The error of a workload; null if it had none.</summary>
    public static Task<string?> TryAsync(Action workload) => Task.Factory.StartNew(
        () =>
        {
            try
            {
                workload();
                return null;
            }
            catch (Exception error) when (error is IOException or SocketException)
            {
                return error.Message;
            }
        },
        TaskCreationOptions.LongRunning);

    /// <summary>Connects as fast as the server accepts, and sends one command on each connection at once.</summary>
    public static List<RawClient> Connect(string address, int connections) =>
    [
        .. Enumerable.Range(0, connections).Select(_ =>
        {
            var client = new RawClient(address);
            client.Ask("PING");
            return client;
        }),
    ];

    /// <summary>The second round comes after the server has shrunk the buffers of idle connections.</summary>
    public static void Pool(string address, int connections)
    {
        var pool = Connect(address, connections);
        try
        {
            pool.ForEach(client => client.Ask("GET", "small"));
            Thread.Sleep(4000);
            pool.ForEach(client => client.Send("GET small\r\n"));
            pool.ForEach(client => client.Read());
        }
        finally
        {
            pool.ForEach(client => client.Dispose());
        }
    }

    public static void SlowSender(string address, int seconds)
    {
        using var client = new RawClient(address);
        client.Ask("SET", "slow", "before");
        client.Send("*3\r\n$3\r\nSET\r\n$4\r\nslow\r\n$4\r\nab");
        Thread.Sleep(seconds * 1000);
        client.Send("cd\r\n");
        client.Read();
    }

    /// <summary>Subscribers that fall behind by so many megabytes each, and then catch up.</summary>
    public static void Subscribers(string address, int count, int megabytes)
    {
        using var publisher = new RawClient(address);
        var subscribers = Connect(address, count);
        try
        {
            subscribers.ForEach(client => client.Ask("SUBSCRIBE", "news"));
            var messages = Enumerable.Repeat(new string('x', 10_000), megabytes * 100).ToList();
            messages.ForEach(message => publisher.Ask("PUBLISH", "news", message));
            subscribers.ForEach(client => messages.ForEach(_ => client.Read()));
        }
        finally
        {
            subscribers.ForEach(client => client.Dispose());
        }
    }

    /// <summary>Sends a whole pipeline before it reads a reply, as redis-py does.</summary>
    public static void LargePipeline(string address, int megabytes)
    {
        using var client = new RawClient(address);
        client.Ask("SET", "large", new string('x', 100_001));

        // To GET, Redis 8.8 replies with a reference that takes no memory.
        var commands = Enumerable.Repeat("GETRANGE large 1 -1\r\n", megabytes * 10).ToList();
        client.Send(string.Concat(commands));
        Thread.Sleep(1500);
        commands.ForEach(_ => client.Read());
    }

    public static void LargeValue(string address, int megabytes)
    {
        using var client = new RawClient(address);
        client.Ask("SET", "huge", new string('x', megabytes * 1_000_000));
        client.Ask("DEL", "huge");
    }

    /// <summary>Writes values of 100 kB at a steady rate, and does not wait for their replies.</summary>
    public static void AsynchronousWriter(string address, int megabytesPerSecond, Task until)
    {
        using var client = new RawClient(address);
        var (command, count) = (RawClient.Command("SET", "stream", new string('x', 100_000)), 0);
        for (var clock = System.Diagnostics.Stopwatch.StartNew(); !until.IsCompleted; Thread.Sleep(10))
        {
            for (; count < clock.Elapsed.TotalSeconds * megabytesPerSecond * 10; count++)
            {
                client.Send(command);
            }
        }

        Enumerable.Range(0, count).ToList().ForEach(_ => client.Read());
    }

    public static RedisInfo Info(string address)
    {
        using var client = new RawClient(address);
        return RedisInfo.Parse(client.Ask("INFO", "everything"));
    }
}
