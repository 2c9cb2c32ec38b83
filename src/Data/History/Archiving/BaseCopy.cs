using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>Copies a shard's RDB file to the store as a backup does, on a connection of its own.</summary>
sealed class BaseCopy(ArchiveContext context, ChainLedger chains, string run)
{
    static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(5);

    int _number;

    /// <summary>Stores a new base (RDB snapshot) of the sampled master's shard.</summary>
    /// <param name="since">The timestamp of the last closed segment (file of archived writes).</param>
    public void Take(ServerSample sample, long since, Action onFork, CancellationToken token)
    {
        chains.Change(one => one.Stream == sample.Stream ? one with { NewlyStale = SlotSet.Empty } : one);
        var chain = chains.Find(sample.Stream);
        using var master = context.Platform.Connect(sample.Address, token);
        if (!master.Info.IsMaster || master.Info.ReplicationId != sample.Stream)
        {
            return;
        }

        var replicas = new List<Server>();
        try
        {
            var others = context.Sampler.Latest.Where(one => one.Info.IsReplica && one.Stream == sample.Stream);
            foreach (var other in others)
            {
                TransferException.Catch(() => replicas.Add(context.Platform.Connect(other.Address, token)));
            }

            ReplicaDivergence? divergence = null;
            var shard = new Shard(master, sample.Node, replicas);

            // Redis 7.0 deletes some keys on the master only, and a replica's dump can keep them even after an upgrade.
            // So snapshot only a replica that is known to match its master.
            if (sample.MayDropKeysSilently
                || others.Any(one => chain?.Doubt?.Unlike.Contains($"{one.Node.Id}") == true))
            {
                (var safe, divergence) = new SafeReplicas(shard, token).Find(sample, chain);
                shard = shard with { Replicas = safe };
            }

            var source = SnapshotSources.Choose(shard);

            // Wait until the server to fork has every write archived so far, so a replay needs only later segments.
            SnapshotSources.AwaitAsync(shard, source, token).Await();
            onFork();
            var made = Store(source, sample, since, token);
            chains.Change(one => one.WithBase(made, divergence));
            context.Problems.Log($"took a base of {ByteText.Of(made.Bytes)} from {source}"
                + (made.UnknownContent is { } content ? $"; it has {content}, which Slotwise cannot read" : ""));
        }
        finally
        {
            replicas.ForEach(replica => replica.Dispose());
        }
    }

    ShardBase Store(Server source, ServerSample master, long since, CancellationToken token)
    {
        var name = HistoryNames.OfBase(context.Owner, since, run, ++_number, context.Key is not null);
        try
        {
            return ReadBack(Copy(source, master, name, since, token), token);
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            // A partial base may have filled a volume that would otherwise have space for segments.
            TransferException.Catch(() => Remove(name));
            throw;
        }
    }

    void Remove(string name)
    {
        using var limit = new CancellationTokenSource();
        context.Platform.CancelAfter(CleanupTimeout, limit);
        context.Store.List(name, limit.Token).ToList().ForEach(file => context.Store.Delete(file.Name, limit.Token));
    }

    ShardBase Copy(Server source, ServerSample master, string name, long since, CancellationToken token)
    {
        using var harmful = CancellationTokenSource.CreateLinkedTokenSource(token);
        using var reading = source.ConnectAgainAsync(token).Await();
        using var snapshot = Snapshot.PrepareAsync(reading, harmful.Token).Await();
        var copying = Workers.RunAsync([snapshot], 1, Fork, harmful.Token);
        if (ForkWatch.WatchAsync([source], copying, token).Await() is { } harm)
        {
            harmful.Cancel();
            Task.WhenAny(copying).Await();
            throw harm;
        }

        return copying.Await()[0];

        ShardBase Fork(Snapshot copy, CancellationToken stop)
        {
            copy.Request();
            copy.AwaitFork();
            var at = context.Second;
            var (stream, offset) = copy.Position;
            if (!master.HasBacklog)
            {
                chains.Begin(stream!, offset, master);
            }

            var (size, sha256) = SnapshotUpload.Write(copy, context.Store, name, context.Key, progress: null, stop);
            return new ShardBase(
                name, size, sha256, stream!, offset, since, at, SnapshotSources.FormatVersion(master.Info));
        }
    }

    ShardBase ReadBack(ShardBase made, CancellationToken token)
    {
        var stored = new StoredFile(made.File, made.Bytes);
        var file = new RdbFile(context.Store, stored, context.Key) { Sha256 = made.Sha256 };
        return file.Read(Measure, progress: null, token);

        ShardBase Measure(Stream plain)
        {
            var length = 0L;
            using var counted = new SourceStream(buffer =>
            {
                var count = plain.Read(buffer);
                length += count;
                return count;
            });
            using var reader = new RdbReader(counted);
            var unknown = FindUnknownContent(reader);
            counted.CopyTo(Stream.Null);
            return made with { PlainBytes = length, Database = reader.StreamDatabase, UnknownContent = unknown };
        }
    }

    /// <summary>
    /// Reads every record, as a replay does. An intact base is kept even if that fails, because a server or a later
    /// release of Slotwise can read it.
    /// </summary>
    static string? FindUnknownContent(RdbReader reader)
    {
        try
        {
            while (reader.NextKey())
            {
                reader.SkipValue();
            }

            return null;
        }
        catch (TransferException error) when (error.UnknownContent is not null)
        {
            return error.UnknownContent;
        }
    }
}
