using System.Buffers;
using System.Text;
using Slotwise.Redis;
using Slotwise.Redis.Relays;

namespace Slotwise.Bench.Resp;

/// <summary>
/// Why not everything reads by <see cref="RespReader"/>, which is the peer: the same bytes go through each reader that
/// builds no values. A command is an array of texts, and so also serves as a reply.
/// </summary>
static class RespBenchmark
{
    const int Piece = 64 << 10;
    const int Commands = 200_000;
    const int WarmUps = 20;
    const int Rounds = 21;

    public static void Run()
    {
        var small = Sets(Commands, valueLength: 100);
        var large = Sets(1, valueLength: 32 << 20);
        (string Name, Action<byte[]> Read)[] readers =
        [
            (nameof(RespInput), ReadLines),
            (nameof(RequestScanner), ScanRequests),
            (nameof(ReplyScanner), ScanReplies),
        ];

        Report.Header();
        var times = TimeInTurns([.. readers.Select(reader => reader.Read), ReadValues], small);
        foreach (var (index, (name, read)) in readers.Index())
        {
            Report.Line($"{name}: CPU for a SET of 100 bytes", times[index], times[^1], "ns");
            Report.Line($"{name}: allocated for 32 MiB", Allocated(read, large), Allocated(ReadValues, large), "KiB");
        }
    }

    static byte[] Sets(int count, int valueLength)
    {
        var command = $"*3\r\n$3\r\nSET\r\n$10\r\nkey:123456\r\n${valueLength}\r\n{new string('v', valueLength)}\r\n";
        return Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(command, count)));
    }

    static List<double> TimeInTurns(List<Action<byte[]>> readers, byte[] wire)
    {
        var times = readers.ConvertAll(_ => new List<TimeSpan>());
        for (var round = 0; round < WarmUps + Rounds; round++)
        {
            foreach (var (read, taken) in readers.Zip(times))
            {
                var before = Environment.CpuUsage.TotalTime;
                read(wire);
                taken.Add(Environment.CpuUsage.TotalTime - before);
            }
        }

        return times.ConvertAll(taken => Report.Median(taken[WarmUps..]).TotalNanoseconds / Commands);
    }

    static double Allocated(Action<byte[]> read, byte[] wire)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        read(wire);
        return (GC.GetAllocatedBytesForCurrentThread() - before) / 1024.0;
    }

    static void ReadValues(byte[] wire)
    {
        var reader = new RespReader();
        Offer(wire, piece =>
        {
            var rest = new ReadOnlySequence<byte>(piece);
            while (reader.TryRead(ref rest, out _))
            {
            }

            return piece.Length - (int)rest.Length;
        });
    }

    static void ReadLines(byte[] wire)
    {
        using var stream = new MemoryStream(wire);
        var input = new RespInput(stream.Read, Piece);
        Span<byte> held = stackalloc byte[1 << 10];
        while (input.Position < wire.Length)
        {
            if (input.ReadLine() is { BeginsBlob: true, Count: var length })
            {
                input.ReadBlob(length, held[..(int)Math.Min(length, held.Length)]);
            }
        }
    }

    static void ScanRequests(byte[] wire)
    {
        var scanner = new RequestScanner(new ReplyTracker());
        Offer(wire, piece =>
        {
            scanner.Scan(piece.Span);
            return piece.Length;
        });
        Require(scanner.IsBetweenRequests);
    }

    static void ScanReplies(byte[] wire)
    {
        var scanner = new ReplyScanner(new ReplyTracker());
        Offer(wire, piece => scanner.Next(piece.Span).Length);
        Require(scanner.IsBetweenReplies);
    }

    static void Offer(byte[] wire, Func<ReadOnlyMemory<byte>, int> use)
    {
        for (var at = 0; at < wire.Length;)
        {
            at += use(wire.AsMemory(at, Math.Min(Piece, wire.Length - at)));
        }
    }

    static void Require(bool hasScannedAll)
    {
        if (!hasScannedAll)
        {
            throw new InvalidOperationException("a scanner stopped looking, so its figures mean nothing");
        }
    }
}
