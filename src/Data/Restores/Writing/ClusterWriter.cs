using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>Writes the keys of one file to the masters that own their slots.</summary>
sealed class ClusterWriter(ConnectedCluster cluster, ImportTarget target, bool replaces, CancellationToken token)
    : IDisposable
{
    const string ProbePrefix = "slotwise-probe:";

    readonly KeyWriter?[] _bySlot = new KeyWriter?[SlotSet.SlotCount];
    readonly List<KeyWriter> _writers = [];
    readonly MemoryStream _payload = new();
    long _pingedAt = Environment.TickCount64;

    /// <summary>Returns a slot's writer. It connects lazily, as most files have keys for only a few masters.</summary>
    public KeyWriter WriterFor(int slot)
    {
        // Ping the open connections: with a file sorted by slot, most are idle, and Redis' timeout would close them.
        if (Environment.TickCount64 - _pingedAt > 1000)
        {
            _writers.ForEach(writer => writer.Ping());
            _pingedAt = Environment.TickCount64;
        }

        return _bySlot[slot] ?? Connect(slot);
    }

    /// <summary>Writes the selected keys of an RDB file to the masters that own their slots.</summary>
    /// <returns>How many keys were skipped because the cluster already had them.</returns>
    public long WriteAll(FileSurvey survey, RdbReader reader, TransferProgress progress)
    {
        while (reader.NextKey())
        {
            if (survey.SlotOf(reader.Database, reader.Key, reader.Times.Expiry <= target.Now) is { } slot)
            {
                Write(WriterFor(slot), reader.Key, reader.Times, survey, reader);
                progress.AddKey();
            }
            else
            {
                reader.SkipValue();
            }
        }

        return reader.Checksum == survey.Checksum ? Finish() : throw Changed();
    }

    /// <summary>Test-loads one value of each module type. The expiry is in the past, so no key is created.</summary>
    /// <returns>The first type that the server rejects, or null if it accepts all.</returns>
    public string? FindRefusedModule(FileSurvey survey, RdbReader reader, bool ignoresMemory)
    {
        var key = Encoding.ASCII.GetBytes($"{ProbePrefix}{Guid.NewGuid():N}");
        foreach (var (module, number) in survey.FirstOfModule.OrderBy(first => first.Value))
        {
            while (reader.NextKey() && reader.Number < number)
            {
                reader.SkipValue();
            }

            try
            {
                var writer = WriterFor(SlotHash.Of(key));
                writer.IgnoresMemory = ignoresMemory;
                Write(writer, key, new KeyTimes(Expiry: 1), survey, reader);
                Finish();
            }
            catch (TransferException error) when (error.Message.Contains("Bad data format", StringComparison.Ordinal))
            {
                return RdbValues.NameOfModule(module);
            }
        }

        return null;
    }

    /// <summary>
    /// Checks that the masters accept the file's stream keys, as they validate more than our RDB parser. It sends each
    /// with RESTORE in a way that creates no key, and skips large ones.
    /// </summary>
    /// <returns>The error for a rejected stream. Null if there is none, or if the servers cannot be queried.</returns>
    public TransferException? FindRefusedStream(FileSurvey survey, RdbReader reader)
    {
        var refusal = TransferException.Catch(() =>
        {
            while (reader.NextKey())
            {
                if (reader.Value.IsStream && !survey.LargeValues.ContainsKey(reader.Number)
                    && survey.SlotOf(reader.Database, reader.Key, reader.Times.Expiry <= target.Now) is not null)
                {
                    byte[] key = [.. Encoding.ASCII.GetBytes(ProbePrefix), .. reader.Key];
                    Write(WriterFor(SlotHash.Of(key)), key, new KeyTimes(Expiry: 1), survey, reader);
                }
                else
                {
                    reader.SkipValue();
                }
            }

            Finish();
        });
        return refusal is { Reason: Failure.UnsupportedData }
            ? new(refusal.Reason, refusal.Message.Replace(ProbePrefix, "", StringComparison.Ordinal), refusal)
            : null;
    }

    /// <summary>Sends the buffered keys, and waits for the replies of all masters.</summary>
    /// <returns>How many keys were skipped because the cluster already had them.</returns>
    public long Finish()
    {
        _writers.ForEach(writer => writer.FlushStrings());
        _writers.ForEach(writer => writer.Drain());
        return _writers.Sum(writer => writer.Kept);
    }

    public void Dispose() => _writers.ForEach(writer => writer.Dispose());

    static TransferException Changed() => TransferException.Damaged("has changed since it was checked");

    void Write(KeyWriter writer, ReadOnlySpan<byte> key, KeyTimes times, FileSurvey survey, RdbReader reader)
    {
        if (!survey.LargeValues.TryGetValue(reader.Number, out var length))
        {
            _payload.SetLength(0);
            RdbPayloads.Copy(reader.Value, target.Version, _payload);

            // Skip an empty collection, which old Redis versions left in RDB files. Redis skips it on load too.
            if (_payload.Written() is not [not (byte)RdbType.String, 0])
            {
                writer.Begin(key, times, _payload.Length);
                writer.Write(_payload.Written());
                writer.End(times);
            }
        }
        else if (length is not { } known)
        {
            new ChunkedValueWriter(writer, key.ToArray(), times, reader.Value).Write();
        }
        else if (writer.TryKeepExisting(key.ToArray()))
        {
            reader.SkipValue();
        }
        else
        {
            writer.Begin(key, times, known);
            WriteLongPayload(writer, reader, known);
            writer.End(times);
            writer.Drain();
        }
    }

    /// <summary>Streams a payload and enforces its announced length, as extra bytes would run as commands.</summary>
    void WriteLongPayload(KeyWriter writer, RdbReader reader, long left)
    {
        using var payload =
            new SinkStream(bytes => writer.Write((left -= bytes.Length) >= 0 ? bytes : throw Changed()));
        RdbPayloads.Copy(reader.Value, target.Version, payload);
        if (left > 0)
        {
            throw Changed();
        }
    }

    KeyWriter Connect(int slot)
    {
        var shard = cluster.Shards.First(shard => shard.Node.Slots.Contains(slot));
        var server = shard.Master.ConnectAgainAsync(token).Await();
        var batchSize = Math.Min(64 << 10, (4 << 20) / cluster.Shards.Count);
        var replicas = shard.Replicas.Count(replica => replica.Info.IsMasterLinkUp);
        var sent = new SentKeys(Math.Clamp(32_768 / cluster.Shards.Count, 256, 8192));
        _writers.Add(new KeyWriter(new(server, batchSize, token), target.Version, replicas, replaces, sent));
        foreach (var owned in shard.Node.Slots)
        {
            _bySlot[owned] = _writers[^1];
        }

        return _writers[^1];
    }
}
