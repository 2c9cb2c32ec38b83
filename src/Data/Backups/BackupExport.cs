using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Backups;

public sealed record ExportResult(string Id, IReadOnlyList<ExportedFile> Files);

/// <param name="Keys">The key count; null for an unknown RDB format, which is exported unfiltered.</param>
public sealed record ExportedFile(string Path, string Slots, string Server, long? Keys, long Bytes);

/// <summary>Writes a backup as plain RDB files, which have the keys that a restore would bring back.</summary>
public sealed class BackupExport(IStore store, Manifest backup, EncryptionKey? key)
{
    const int HeaderLength = 9;
    const byte EofOpcode = 255;

    public TransferProgress Progress { get; } = new();

    /// <summary>Exports the backup. The files get their final names only once all are complete.</summary>
    public async Task<ExportResult> RunAsync(string directory, CancellationToken token)
    {
        string[] paths = [.. backup.Shards.Select((_, index) => Path.Combine(directory, $"shard-{index}.rdb"))];
        var files = RdbFile.AllOf(store, backup, key, token);
        try
        {
            if (Directory.CreateDirectory(directory).GetFiles("shard-*.rdb") is [var earlier, ..])
            {
                throw new TransferException(
                    Failure.StoreRefused, $"{directory} has {earlier.Name} already: name another directory");
            }

            Progress.Begin("exporting", backup.Bytes);
            var written = await Workers.RunAsync([.. files.Index()], Workers.MaxReaders, WriteShard, token);
            Array.ForEach(paths, path => File.Move(TempPathOf(path), path));
            return new ExportResult(backup.Id, written);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw DirectoryStore.Explain(error);
        }
        finally
        {
            paths.Select(TempPathOf).Where(File.Exists).ToList().ForEach(File.Delete);
        }

        ExportedFile WriteShard((int Index, RdbFile File) one, CancellationToken stop)
        {
            using var output = DirectoryStore.Create(TempPathOf(paths[one.Index]));
            var keys = Write(one.File, output, stop);
            output.Flush(flushToDisk: true);
            var shard = backup.Shards[one.Index];
            return new ExportedFile(paths[one.Index], shard.Slots, shard.Server, keys, output.Length);
        }
    }

    static string TempPathOf(string path) => $"{path}.{Environment.ProcessId}.part";

    long? Write(RdbFile file, FileStream output, CancellationToken token)
    {
        try
        {
            return file.Read(plain => CopyRecords(plain, file, output), Progress, token);
        }
        catch (TransferException error) when (error.Reason == Failure.UnknownFormat)
        {
            output.SetLength(0);
            return file.Read(CopyAll, progress: null, token);
        }

        long? CopyAll(Stream plain)
        {
            plain.CopyTo(output);
            return null;
        }
    }

    /// <summary>Copies an RDB file, omitting keys of other shards and Slotwise's own keys and functions.</summary>
    static long CopyRecords(Stream plain, RdbFile file, FileStream output)
    {
        var checksum = new Crc64(RdbInput.Crc);
        using var kept = new SinkStream(bytes =>
        {
            checksum.Append(bytes);
            output.Write(bytes);
        });
        var header = new byte[HeaderLength];
        using var first = new MemoryStream(header, 0, plain.ReadAtLeast(header, HeaderLength, false));
        using var reader =
            new RdbReader(new SourceStream(to => (first.Position < first.Length ? first : plain).Read(to)));
        using var undecided = new MemoryStream();
        kept.Write(header);

        var isOwnLibrary = false;
        reader.Input.Echo = undecided;
        reader.OnFunction = code => isOwnLibrary = FollowKeys.IsOwnLibrary(code);
        reader.OnKeylessRecord = () =>
        {
            Decide(keeps: !isOwnLibrary);
            isOwnLibrary = false;
            reader.Input.Echo = undecided;
        };
        var keys = 0L;
        while (reader.NextKey())
        {
            var counts = file.Includes(reader.Key, SlotHash.Of(reader.Key));
            keys += counts ? 1 : 0;
            Decide(counts);
            reader.SkipValue();
            reader.Input.Echo = undecided;
        }

        kept.WriteByte(EofOpcode);
        output.Write(checksum.GetCurrentHash());
        return keys;

        void Decide(bool keeps)
        {
            reader.Input.Echo = keeps ? kept : null;
            kept.Write(keeps ? undecided.Written() : []);
            undecided.SetLength(0);
        }
    }
}
