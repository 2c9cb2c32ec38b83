using Slotwise.Data.Backups;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Replays;

/// <summary>
/// A temporary server that takes a base and a stream from its master. Only then does it treat every key and field as
/// alive until the stream deletes it. A server that loads a file takes a field for absent whose TTL has passed.
/// </summary>
sealed class ReplayReplica(StandInMaster master, Server control, CancellationToken token)
{
    static readonly TimeSpan LooksEvery = TimeSpan.FromMilliseconds(10);

    /// <returns>The settings of modules that this server knows, and keeps at another value.</returns>
    public List<string> Apply(string settings)
    {
        var present = ReplaySettings.Ask.Read(Run(ReplaySettings.Ask));
        return
        [
            .. from one in ReplaySettings.Read(settings)
               where present.GetValueOrDefault(one.Name, one.Value) != one.Value
               where Send(ServerCommands.ConfigSet(one.Name, one.Value)).IsError && ReplaySettings.IsOfModule(one.Name)
               select $"{one.Name} {one.Value}",
        ];
    }

    /// <param name="onModuleData">Gets each module whose data outside of keys is left out.</param>
    public void Load(RdbReader reader, Action<string> onModuleData)
    {
        // Every payload ends with the server's version of the format, and a checksum.
        var payload = ServerCommands.FunctionDump.Read(Run(ServerCommands.FunctionDump));
        var version = new RdbVersion(BinaryPrimitives.ReadUInt16LittleEndian(payload.AsSpan(^10)));
        reader.OnModuleData = id => onModuleData(RdbValues.NameOfModule(id));
        master.SendBase(to => RdbConversion.Copy(reader, version, to));
        Await(info => info.IsMasterLinkUp);
    }

    /// <summary>For the commands of the master. <see cref="CatchUp"/> has to follow them.</summary>
    public ChunkWriter OpenStream() => new(256 << 10, chunk => master.Send(chunk));

    public void CatchUp(ChunkWriter stream)
    {
        stream.EndChunk();
        Await(info => info.ReplicaOffset >= master.Offset);
    }

    public bool IsOfModule(string command) =>
        Run(new("COMMAND", "INFO", command)).Items is [{ Items: [_, _, var flags, ..] }]
        && flags.Items.ToArray().Any(flag => flag.AsText() == "module");

    /// <summary>Keys whose TTL has passed stay, as a replica does not list them.</summary>
    /// <returns>How many keys of the slots it has deleted.</returns>
    public long DeleteUnchosen(KeyChoice choice, SlotSet slots)
    {
        var database = $"{choice.SourceDatabase}";
        if (Send(new("SELECT", database)).IsError)
        {
            return 0;
        }

        using var stream = OpenStream();
        stream.WriteCommand("SELECT", database);
        var count = 0L;
        foreach (var keys in control.ScanKeys(10_000, token))
        {
            foreach (var key in keys.Where(key => !choice.Matches(key)))
            {
                stream.WriteCount(2);
                stream.WriteName("DEL");
                stream.WriteArgument(key);
                count += slots.Contains(SlotHash.Of(key)) ? 1 : 0;
            }

            // A scan may give a key again while the table shrinks.
            CatchUp(stream);
        }

        return count;
    }

    /// <summary>The server's keys, also those whose TTL has passed.</summary>
    public Snapshot Copy()
    {
        var snapshot = Snapshot.PrepareAsync(control.ConnectAgainAsync(token).Await(), token).Await();
        try
        {
            snapshot.Request();
            snapshot.AwaitFork();
            return snapshot;
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    void Await(Func<RedisInfo, bool> holds)
    {
        var question = ServerCommands.Info("replication");
        for (var rest = TimeSpan.Zero; !holds(question.Read(Run(question))); rest = LooksEvery)
        {
            master.AssertLinked();
            SystemPorts.Instance.Sleep(rest, token);
        }
    }

    RespValue Run(RedisCommand command) => control.Check(command.Name, Send(command));

    /// <summary>One command of the stream may take minutes.</summary>
    RespValue Send(RedisCommand command) => control.SendAsync([command], ReplayHosts.EndsWithin, token).Await()[0];
}
