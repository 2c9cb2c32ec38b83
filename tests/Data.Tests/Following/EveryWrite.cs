using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>Sends the lines of writes.txt, and notes which commands have added to the source's stream.</summary>
sealed class EveryWrite(LocalCluster source, int otherPort, Random random)
{
    const string Tags = "abcdefgh";

    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    readonly HashSet<string> _used = [];
    int _keys;

    public static IEnumerable<int> Slots => Tags.Select(tag => SlotHash.Of($"{tag}"));

    /// <summary>Commands between the filling of the keys and each line.</summary>
    public string Before { get; init; } = "PING";

    public string After { get; init; } = "PING";

    /// <summary>Each line runs once on new keys, and once on keys that it shares with other lines.</summary>
    /// <param name="events">Happen in this order, at random moments.</param>
    public async Task WriteAllAsync(params Func<Task>[] events)
    {
        var lines = ReadLines().SelectMany(line => new[] { (line, IsNew: true), (line, IsNew: false) }).ToArray();
        random.Shuffle(lines);
        var moments = events.Select(_ => random.Next(lines.Length)).Order().Zip(events).ToList();
        foreach (var (index, ((filling, text), isNew)) in lines.Index())
        {
            foreach (var (_, happen) in moments.Where(moment => moment.First == index))
            {
                await happen();
            }

            var tag = Tags[random.Next(Tags.Length)];
            var otherTag = !isNew && source.Masters.Count() == 1 && random.Next(2) == 0 ? 'z' : tag;
            var name = isNew ? $"{_keys++}" : filling.Split(' ')[0];
            var key = $"{{{tag}}}{name}";
            var line = $"{filling}; {Before}; {text}; {After}";
            await SendAsync(await FindOwnerAsync(key), line, key, $"{{{otherTag}}}{name}:other");
        }
    }

    /// <summary>Keys are written before and after the line, so that even a flush has something to show.</summary>
    public async Task WriteOnAllMastersAsync(string line)
    {
        foreach (var master in source.Masters)
        {
            await SendAsync(master, $"INCR K; INCR O; {line}; INCR K", "{b}swept", "{b}swept:other");
        }
    }

    /// <summary>The write commands that the source lists, and that have not written yet.</summary>
    public async Task<IEnumerable<string>> FindUnusedAsync()
    {
        var listed =
            from command in (await source.RunOnAsync(0, "COMMAND")).Items.ToArray()
            from one in command.Items[9].Items.ToArray().Append(command)
            where one.Items[2].Items.ToArray().Any(flag => flag.AsText() == "write")
            select one.Items[0].AsText()!.ToUpperInvariant().Replace('|', ' ');
        Assert.InRange(listed.Count(), 100, 1000);
        return listed.Except(_used);
    }

    static IEnumerable<(string Filling, string Text)> ReadLines()
    {
        var filling = "";
        foreach (var line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Following", "writes.txt")))
        {
            if (line is ['[', .. var inside, ']'])
            {
                filling = inside;
            }
            else if (line is [not '#', ..])
            {
                yield return (filling, line);
            }
        }
    }

    static Task<IReadOnlyList<RespValue>> AskAsync(RedisConnection server, params RedisCommand[] commands) =>
        server.ExecuteAsync(commands, TimeSpan.FromMinutes(1), default);

    async Task<RedisConnection> FindOwnerAsync(string key) =>
        (await AskAsync(source.Masters.First(), new RedisCommand("EXISTS", key)))[0].IsError
            ? source.Masters.Last()
            : source.Masters.First();

    async Task SendAsync(RedisConnection master, string line, string key, string other)
    {
        RespValue last = default;
        foreach (var words in line.Split("; ").Select(command => command.Split(' ')))
        {
            var replies = await AskAsync(master, Replication, new([.. words.Select(Fill)]), Replication);
            last = replies[1];
            if (Replication.Read(replies[2]).MasterOffset > Replication.Read(replies[0]).MasterOffset)
            {
                _used.UnionWith([words[0], string.Join(' ', words.Take(2))]);
            }
        }

        RedisArgument Fill(string word) => word switch
        {
            "K" => key,
            "O" => other,
            "N" => random.Next(1, 200),
            "$" => last.Bytes.ToArray(),
            "SLOT" => SlotHash.Of(key),
            "PORT" => otherPort,
            "LIBRARY" => Contents.Library,
            _ => word,
        };
    }
}
