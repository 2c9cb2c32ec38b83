using Slotwise.Data.Backups;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Replays;

/// <summary>
/// Controls a temporary server that receives an RDB snapshot and later writes as a replica. Only a replica keeps every
/// key and hash field until the stream deletes it. A server that loads a file treats an expired field as absent.
/// </summary>
sealed class ReplayReplica(StandInMaster master, Server control, CancellationToken token)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Sets the original server's settings on the temporary replay server with CONFIG SET.</summary>
    /// <returns>The module settings that this server knows, but refused to change.</returns>
    public List<string> Apply(string settings)
    {
        var present = ReplaySettings.Query.Read(Run(ReplaySettings.Query));
        return
        [
            .. from one in ReplaySettings.Read(settings)
               where present.GetValueOrDefault(one.Name, one.Value) != one.Value
               where Send(ServerCommands.ConfigSet(one.Name, one.Value)).IsError
                   && ReplaySettings.IsModuleSetting(one.Name)
               select $"{one.Name} {one.Value}",
        ];
    }

    /// <param name="onModuleData">Called for each module whose non-key data is skipped.</param>
    public void Load(RdbReader reader, Action<string> onModuleData)
    {
        var payload = ServerCommands.FunctionDump.Read(Run(ServerCommands.FunctionDump));
        var version = RdbVersion.AcceptedBy((control.Info, payload));
        reader.OnModuleData = id => onModuleData(RdbValues.NameOfModule(id));
        Load(to => RdbConversion.Copy(reader, version, to));
    }

    /// <param name="write">Writes an RDB file that the server can load as it is.</param>
    public void Load(Action<Stream> write)
    {
        master.SendBase(write);
        Await(info => info.IsMasterLinkUp);
    }

    /// <summary>
    /// Opens a writer that sends commands to the temporary replay server over its replication link. Call
    /// <see cref="CatchUp"/> afterwards to wait until it has applied them.
    /// </summary>
    public ChunkWriter OpenStream() => new(256 << 10, chunk => master.Send(chunk));

    public void CatchUp(ChunkWriter stream)
    {
        stream.EndChunk();
        Await(info => info.ReplicaOffset >= master.Offset);
    }

    public bool IsModuleCommand(string command) =>
        Run(new("COMMAND", "INFO", command)).Items is [{ Items: [_, _, var flags, ..] }]
        && flags.Items.ToArray().Any(flag => flag.AsText() == "module");

    /// <summary>
    /// Deletes from the temporary replay server the keys that the restore's patterns do not select. Expired keys
    /// remain, as a replica's SCAN skips them.
    /// </summary>
    /// <returns>The number of deleted keys that are in the given slots.</returns>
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

            // Wait until the DELs are applied, or SCAN may return a key again while the hash table shrinks.
            CatchUp(stream);
        }

        return count;
    }

    /// <summary>Makes the temporary replay server fork and send an RDB snapshot, including expired keys.</summary>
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
        var query = ServerCommands.Info("replication");
        for (var delay = TimeSpan.Zero; !holds(query.Read(Run(query))); delay = PollInterval)
        {
            master.AssertLinked();
            SystemPlatform.Instance.Sleep(delay, token);
        }
    }

    RespValue Run(RedisCommand command) => control.Check(command.Name, Send(command));

    /// <summary>Sends a command with a long timeout, because one replayed command may block for minutes.</summary>
    RespValue Send(RedisCommand command) => control.SendAsync([command], ReplayHosts.ReplayTimeout, token).Await()[0];
}
