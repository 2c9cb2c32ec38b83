using System.Diagnostics;
using System.Text;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Busy;

/// <summary>What a <see cref="BusyWriter"/> has seen.</summary>
/// <param name="Acknowledged">Writes that a server has confirmed.</param>
/// <param name="Took">For how long it wrote.</param>
/// <param name="LongestWait">The longest time from sending a write to its confirmation.</param>
/// <param name="Errors">Error replies other than redirections, and broken connections.</param>
sealed record BusyReport(long Acknowledged, TimeSpan Took, TimeSpan LongestWait, IReadOnlyList<string> Errors)
{
    public static readonly TimeSpan LongWait = TimeSpan.FromSeconds(0.15);

    /// <summary>How many pipelines waited for longer than <see cref="LongWait"/>.</summary>
    public int LongWaits { get; init; }

    public double Rate => Acknowledged / Took.TotalSeconds;

    public override string ToString() =>
        $"{Rate:N0} writes/s for {Took.TotalSeconds:0.0} s, longest wait {LongestWait.TotalSeconds:0.00} s, "
        + $"{Errors.Count} errors";
}

/// <summary>
/// Overwrites random keys with values of 1,000 bytes, as fast as the servers take them or at a rate. It repeats nothing
/// but redirections. Each value begins with its version, so a lost write shows as an older version.
/// </summary>
/// <param name="first">The address of a master.</param>
/// <param name="keys">How many keys there are.</param>
/// <param name="isText">Whether values are words, which pack well, or hexadecimal digits, which do not.</param>
sealed class BusyWriter(string first, int keys, bool isText = false)
{
    /// <summary>What a key takes in a server, at least.</summary>
    public const int BytesPerKey = 1060;

    const int Connections = 4;

    /// <summary>The keys of one pipeline share one of so many hash tags, and so their server.</summary>
    const int Tags = 256;

    readonly int[] _acknowledged = new int[keys / Tags * Tags];
    readonly byte[][] _values = [.. Enumerable.Range(0, 256).Select(seed => MakeValue(new Random(seed), isText))];

    /// <summary>The server that last answered for each tag.</summary>
    readonly string[] _owners = [.. Enumerable.Repeat(first, Tags)];

    /// <summary>Writes that a connection sends before it reads their replies.</summary>
    public int Pipeline { get; set; } = 100;

    /// <summary>Overwrites go to about so many keys; null for all.</summary>
    public int? HotKeys { get; set; }

    public int Keys => _acknowledged.Length;

    /// <summary>Writes every key once.</summary>
    public Task<BusyReport> FillAsync() => RunAsync(rate: null, (lane, _) =>
        from start in Enumerable.Range(0, (Keys / Tags / Pipeline) + 1).Select(index => index * Pipeline)
        from tag in TagsOf(lane)
        let rows = Enumerable.Range(start, Math.Min(Pipeline, (Keys / Tags) - start))
        select rows.Select(row => (row * Tags) + tag).ToArray());

    /// <param name="rate">Writes a second; null for as many as the servers take.</param>
    /// <param name="stop">Ends it.</param>
    public Task<BusyReport> OverwriteAsync(int? rate, CancellationToken stop) => RunAsync(rate, (lane, random) =>
        from _ in Enumerable.Range(0, int.MaxValue).TakeWhile(_ => !stop.IsCancellationRequested)
        let tag = (random.Next(HotKeys is null ? Tags / Connections : 1) * Connections) + lane
        let rows = Enumerable.Range(0, Pipeline).Select(_ => random.Next(HotKeys / Connections ?? Keys / Tags))
            .Distinct()
        select rows.Select(row => (row * Tags) + tag).ToArray());

    /// <summary>The longest wait of a read. No pause holds a read, so the server itself stood still as long.</summary>
    public Task<TimeSpan> TimeReadsAsync(CancellationToken stop) => Task.Factory.StartNew(
        () =>
        {
            using var links = new Links();
            var longest = TimeSpan.Zero;
            while (!stop.WaitHandle.WaitOne(20))
            {
                var clock = Stopwatch.StartNew();
                Send(links, [0], (key, to) => to.Write(Ascii($"EXISTS {NameOf(key)}\r\n")));
                longest = clock.Elapsed > longest ? clock.Elapsed : longest;
            }

            return longest;
        },
        TaskCreationOptions.LongRunning);

    /// <summary>How many keys are gone, and how many have an older version than was acknowledged.</summary>
    public (int Missing, int Outdated) Check()
    {
        using var links = new Links();
        var (missing, outdated) = (0, 0);
        foreach (var some in Enumerable.Range(0, Keys).GroupBy(key => key % Tags).SelectMany(tag => tag.Chunk(1000)))
        {
            var replies = Send(links, some, (key, to) => to.Write(Ascii($"GETRANGE {NameOf(key)} 0 7\r\n")));
            missing += replies.Count(reply => reply == "");
            outdated += some.Zip(replies).Count(one =>
                one.Second != "" && Convert.ToInt32(one.Second, 16) < _acknowledged[one.First]);
        }

        return (missing, outdated);
    }

    /// <summary>Each connection has keys of its own, so that their versions arrive in order.</summary>
    static IEnumerable<int> TagsOf(int lane) => Enumerable.Range(0, Tags).Where(tag => tag % Connections == lane);

    static string NameOf(int key) => $"{{{key % Tags}}}{key}";

    static byte[] Ascii(string text) => Encoding.ASCII.GetBytes(text);

    static byte[] MakeValue(Random random, bool isText)
    {
        string[] words = ["order", "customer", "the", "price", "status", "shipped", "of", "address", "item", "total"];
        var text = isText
            ? string.Concat(Enumerable.Range(0, 200).Select(_ => $"{words[random.Next(10)]} {random.Next(100)}, "))
            : random.GetHexString(992);
        return Ascii($"{text[..992]}\r\n");
    }

    async Task<BusyReport> RunAsync(int? rate, Func<int, Random, IEnumerable<int[]>> pipelines)
    {
        var lanes = await Task.WhenAll(Enumerable.Range(0, Connections).Select(lane => Task.Factory.StartNew(
            () => Write(pipelines(lane, new Random(lane)), rate / Connections), TaskCreationOptions.LongRunning)));
        return new BusyReport(
            lanes.Sum(lane => lane.Acknowledged),
            lanes.Max(lane => lane.Took),
            lanes.Max(lane => lane.LongestWait),
            [.. lanes.SelectMany(lane => lane.Errors)])
        {
            LongWaits = lanes.Sum(lane => lane.LongWaits),
        };
    }

    /// <summary>A writer that had to wait does not make up for it, so its rate shows what waits cost.</summary>
    BusyReport Write(IEnumerable<int[]> pipelines, int? rate)
    {
        using var links = new Links();
        var (clock, errors) = (Stopwatch.StartNew(), new List<string>());
        var (count, longest, due, longWaits) = (0L, TimeSpan.Zero, TimeSpan.Zero, 0);
        foreach (var some in pipelines.Where(some => some.Length > 0).TakeWhile(_ => errors.Count < 1000))
        {
            var sent = clock.Elapsed;
            foreach (var (key, reply) in some.Zip(Send(links, some, WriteSet)))
            {
                (reply == "+OK" ? null : errors)?.Add($"after {sent.TotalSeconds:0.0} s: {reply}");
                _acknowledged[key] += reply == "+OK" ? 1 : 0;
                count += reply == "+OK" ? 1 : 0;
            }

            longest = clock.Elapsed - sent > longest ? clock.Elapsed - sent : longest;
            longWaits += clock.Elapsed - sent > BusyReport.LongWait ? 1 : 0;
            due = new[] { due + TimeSpan.FromSeconds((double)some.Length / rate ?? 0), sent }.Max();
            Thread.Sleep(new[] { due - clock.Elapsed, TimeSpan.Zero }.Max());
        }

        return new BusyReport(count, clock.Elapsed, longest, errors) { LongWaits = longWaits };
    }

    void WriteSet(int key, Stream to)
    {
        var name = NameOf(key);
        to.Write(Ascii($"*3\r\n$3\r\nSET\r\n${name.Length}\r\n{name}\r\n$1000\r\n{_acknowledged[key] + 1:x8}"));
        to.Write(_values[key / Tags % _values.Length]);
    }

    /// <summary>Sends a command for each key of one tag, and follows redirections.</summary>
    string[] Send(Links links, int[] some, Action<int, Stream> command, string? asked = null)
    {
        var tag = some[0] % Tags;
        var replies = links.Send(asked ?? _owners[tag], some, command, isAsking: asked is not null);
        var redirected = some.Index().Where(key => replies[key.Index].Split(' ') is ["-MOVED" or "-ASK", _, _]);
        foreach (var same in redirected.GroupBy(key => replies[key.Index]).ToList())
        {
            var address = same.Key.Split(' ')[2];
            var (host, isAsk) = (address[..address.LastIndexOf(':')], same.Key.StartsWith("-ASK"));
            _owners[tag] = isAsk ? _owners[tag] : host;
            var again = Send(links, [.. same.Select(key => key.Item)], command, isAsk ? host : null);
            same.Zip(again).ToList().ForEach(one => replies[one.First.Index] = one.Second);
            if (!isAsk && links.AskOwners(host) is { } table)
            {
                Enumerable.Range(0, Tags).ToList().ForEach(other => _owners[other] = OwnerIn(table, other) ?? host);
            }
        }

        return replies;
    }

    /// <summary>As a client does after MOVED: a former master may be gone before another tag is written.</summary>
    static string? OwnerIn(ClusterNodesTable table, int tag) =>
        table.Nodes.FirstOrDefault(node => node.Slots.Contains(SlotHash.Of(Ascii($"{tag}"))))?.Ip;
}
