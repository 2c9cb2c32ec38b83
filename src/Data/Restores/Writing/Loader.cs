using System.IO.Hashing;
using System.Runtime.CompilerServices;
using Polly;
using Polly.Retry;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Restores.Writing;

/// <summary>
/// Uses a helper server with the cluster's own image to load files that Slotwise cannot parse, and reads their keys
/// back with DUMP.
/// </summary>
/// <param name="directory">The directory from which the server loads dump.rdb.</param>
public sealed class Loader(RedisEndpoint endpoint, string directory)
{
    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);
    static readonly TimeSpan LoadTimeout = TimeSpan.FromHours(1);

    /// <summary>The clock that is used while waiting for the server to start.</summary>
    internal TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Shuts the server down, so that its pod can complete.</summary>
    public async Task StopAsync(CancellationToken token)
    {
        try
        {
            await using var server = await Server.ConnectAsync(Address, SystemPlatform.Instance, token);
            await server.RunAsync(new("SHUTDOWN", "NOSAVE"), token);
        }
        catch (TransferException)
        {
            // A server that shuts down does not reply.
        }
    }

    ServerAddress Address => new("the loader", endpoint, Login: null, MemoryLimit: null);

    internal async Task<FileSurvey> SurveyAsync(RdbFile file, ImportTarget target, CancellationToken token)
    {
        await using var server = await ConnectAsync(token);
        var checksum = await LoadAsync(server, file, null, token);
        var survey = new FileSurvey(file, target.Choice) { NeedsLoader = true, Checksum = checksum };
        foreach (var library in (await server.RunAsync(new("FUNCTION", "LIST", "WITHCODE"), token)).Items)
        {
            library.TryGetEntry("library_code", out var code);
            survey.Functions.Add(code.Bytes.ToArray());
        }

        if (await server.SendAsync([new("FT._LIST")], Server.ReplyTimeout, token) is [{ Items.IsEmpty: false }])
        {
            survey.ModuleData.Add("search");
        }

        await foreach (var (_, keys) in ScanAsync(server, survey.CountAndGetSlot, token))
        {
            survey.LosesCompactionRules = survey.LosesCompactionRules
                || (server.Info.Modules.Contains("timeseries") && CompactionRules.MayExistFor(keys, server, token));
            foreach (var (key, bytes) in await MeasureAsync(server, keys, token))
            {
                var slot = SlotHash.Of(key);
                survey.Memory[slot] = survey.Memory.GetValueOrDefault(slot) + bytes;
                survey.Keys++;
                if (bytes > FileSurvey.MaxBuffered)
                {
                    var length = await MeasurePayloadAsync(server, key, token);
                    survey.RecordPayload(key, length ?? bytes, target);
                }
            }
        }

        return survey;
    }

    /// <summary>Loads an RDB file into the helper server, and copies its keys from there to the cluster.</summary>
    /// <returns>How many keys were skipped because the cluster already had them.</returns>
    internal async Task<long> WriteAllAsync(
        FileSurvey survey, ClusterWriter writers, TransferProgress progress, CancellationToken token)
    {
        await using var server = await ConnectAsync(token);
        await LoadAsync(server, survey.File, progress, token);
        using var values = new BulkConnection(await server.ConnectAgainAsync(token), 16 << 10, token);
        var buffer = new byte[64 << 10];
        var hasMarks = server.Info.BlessedKeys is not null;
        await foreach (var (database, keys) in ScanAsync(server, survey.SlotOf, token))
        {
            values.WriteCommand("SELECT", database);
            foreach (var key in keys)
            {
                values.WriteCommand("PEXPIRETIME", key);
                if (hasMarks)
                {
                    values.WriteCommand(BlessMarks.Query(key));
                }

                values.WriteCommand("DUMP", key);
            }

            values.Flush();
            values.ReadNumber("SELECT");
            foreach (var key in keys)
            {
                var expiry = values.ReadNumber("PEXPIRETIME") is > 0 and var at ? at : (long?)null;
                var times = new KeyTimes(expiry, IsBlessed: hasMarks && BlessMarks.ReadReply(values));
                ForwardKey(values, key, times, writers.WriterFor(SlotHash.Of(key)), buffer);
                progress.AddKey();
            }
        }

        return writers.Finish();
    }

    /// <summary>Loads an RDB file into the helper server, and lists the keys that would be imported.</summary>
    /// <param name="take">Called with each key and its memory usage.</param>
    internal async Task ListKeysAsync(FileSurvey survey, Action<byte[], long> take, CancellationToken token)
    {
        await using var server = await ConnectAsync(token);
        await LoadAsync(server, survey.File, null, token);
        await foreach (var (_, keys) in ScanAsync(server, survey.SlotOf, token))
        {
            foreach (var (key, bytes) in await MeasureAsync(server, keys, token))
            {
                take(key, bytes);
            }
        }
    }

    static async Task<IEnumerable<(byte[] Key, long Bytes)>> MeasureAsync(
        Server server, List<byte[]> keys, CancellationToken token)
    {
        var sizes = await server.SendAsync([.. keys.Select(ServerCommands.MemoryUsage)], Server.ReplyTimeout, token);
        return keys.Zip(sizes, (key, size) => (key, size.TryGetInteger(out var bytes) ? bytes : 0));
    }

    static async Task<long?> MeasurePayloadAsync(Server server, byte[] key, CancellationToken token) =>
        (await server.SendAsync([new("DEBUG", "OBJECT", key)], Server.ReplyTimeout, token))[0].AsText()
            ?.Split("serializedlength:") is [_, var rest] && long.TryParse(rest.Split(' ')[0], out var length)
            ? length
            : null;

    static void ForwardKey(BulkConnection values, byte[] key, KeyTimes times, KeyWriter writer, byte[] buffer)
    {
        if (values.ReadNumber("DUMP") - KeyWriter.FooterLength is > 0 and { } length)
        {
            if (length > FileSurvey.MaxBuffered && writer.TryKeepExisting(key))
            {
                values.ReadBlob(length + KeyWriter.FooterLength, target: []);
                return;
            }

            writer.Begin(key, times, length);
            foreach (var piece in values.ReadExactly(length, buffer))
            {
                writer.Write(piece.Span);
            }

            writer.End(times);
            values.ReadBlob(KeyWriter.FooterLength, target: []);
        }
    }

    /// <summary>Scans the keys to import, in batches. The server has each batch's database selected.</summary>
    static async IAsyncEnumerable<(int Database, List<byte[]> Keys)> ScanAsync(
        Server server,
        Func<ulong, ReadOnlySpan<byte>, bool, int?> findSlot,
        [EnumeratorCancellation] CancellationToken token)
    {
        foreach (var database in (await server.QueryAsync(ServerCommands.Info("keyspace"), token)).KeysByDatabase.Keys)
        {
            await server.RunAsync(new("SELECT", database), token);
            var cursor = "0";
            do
            {
                (cursor, var keys) = await server.QueryAsync(ModuleCommands.Scan(cursor, 100), token);
                var taken = keys.Where(key => findSlot((ulong)database, key.Bytes, false) is not null)
                    .Select(key => key.Bytes.ToArray())
                    .ToList();
                if (taken.Count > 0)
                {
                    yield return (database, taken);
                }
            }
            while (cursor != "0");
        }
    }

    /// <summary>Retries until the server has started, as its node may still be pulling the image.</summary>
    internal async Task<Server> ConnectAsync(CancellationToken token)
    {
        var started = Time.GetTimestamp();
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = Time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder()
                    .Handle<TransferException>(_ => Time.GetElapsedTime(started) < StartTimeout),
                MaxRetryAttempts = int.MaxValue,
                Delay = TimeSpan.FromMilliseconds(200),
            })
            .Build();
        return await pipeline.ExecuteAsync(
            async _ => await Server.ConnectAsync(Address, SystemPlatform.Instance, token), token);
    }

    /// <returns>A checksum of the file.</returns>
    async Task<ulong> LoadAsync(Server server, RdbFile file, TransferProgress? progress, CancellationToken token)
    {
        var hash = new XxHash3();
        using var folder = new DirectoryStore(directory);
        folder.Write("dump.rdb", 0, dump => file.Read(plain => Copy(plain, dump), progress, token), token);
        try
        {
            server.Check("it", (await server.SendAsync([new("DEBUG", "RELOAD", "NOSAVE")], LoadTimeout, token))[0]);
            return hash.GetCurrentHashAsUInt64();
        }
        catch (TransferException error)
        {
            throw new TransferException(
                Failure.UnsupportedData,
                $"{file.Stored.Name}: neither Slotwise nor a server of spec.image can load the file: use the image and "
                + "the modules that wrote it, with a memory limit that holds the whole file",
                error);
        }

        bool Copy(Stream plain, Stream dump)
        {
            plain.CopyTo(new SinkStream(bytes =>
            {
                hash.Append(bytes);
                dump.Write(bytes);
            }));
            return true;
        }
    }
}
