using Slotwise.Data.Catalogue;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Stores;
using static Slotwise.Data.Files.FileOpener;

namespace Slotwise.Data.Files;

/// <summary>Resolves the inputs that a user names to RDB files, which are readable until this is disposed.</summary>
public sealed class InputFiles(EncryptionKey? key, TransferProgress progress, CancellationToken token) : IDisposable
{
    readonly List<RdbFile> _found = [];
    readonly List<IStore> _opened = [];
    readonly List<string> _warnings = [];

    /// <summary>The RDB dumps that the user named as input, each with an adjacent AOF that may supersede it.</summary>
    readonly List<(RdbFile Dump, RdbFile Aof)> _dumpsNextToAof = [];

    /// <summary>Adds a file, a folder, an archive, a backup, or <c>latest</c>.</summary>
    public void Add(IStore store, string name)
    {
        var folder = name is "" or [.., '/'] ? name : $"{name}/";
        var path = FileListing.LocalPath(store, name);
        if (BackupId.Parse(Path.GetFileName(folder.TrimEnd('/'))) is not null)
        {
            _found.AddRange(new FileOpener(store, key, token).OpenBackup(folder));
            return;
        }

        // Some stores report a folder as an empty file.
        var file = name == folder ? null : FileListing.Find(store, name, token);
        if (file is { Size: > 0 } || File.Exists(path))
        {
            AddFile(store, file ?? FileListing.Get(store, name, token));
        }
        else if (List(store, folder) is var files && (files.Count > 0 || Directory.Exists(path) || name == folder))
        {
            AddFolder(store, name == "" ? store.Location : name, files);
        }
        else if (name == BackupCatalogue.Latest)
        {
            AddLatest(store);
        }
        else
        {
            AddFile(store, FileListing.Get(store, name, token));
        }
    }

    /// <summary>
    /// Adds a pipe. It is spooled to a file, because all input is checked before anything is written.
    /// </summary>
    public void Add(Stream pipe, string name)
    {
        progress.Begin($"reading {name}");
        var store = Track(new ScratchStore(name, ScratchStore.Spool(pipe, token)));
        AddFile(store, store.File);
    }

    /// <summary>Returns all inputs as RDB files, replaying append-only files one at a time.</summary>
    public IReadOnlyList<RdbFile> Finish(IReadOnlyList<IReplayHost> hosts)
    {
        foreach (var (dump, aof) in _dumpsNextToAof)
        {
            if (_found.Find(file => Identify(file) == Identify(aof)) is { } named)
            {
                _found.Remove(dump);
                _warnings.Add(FolderSearch.SkipDump(dump.Stored.Name, named));
            }
            else
            {
                _warnings.Add($"{dump.Stored.Name} lies beside an append-only file, which may have later writes");
            }
        }

        // Deduplicate, because a shell glob names every part of the same append-only file.
        var server = new TemporaryServer(hosts);
        var files = _found.GroupBy(Identify)
            .Select(same => ToDump(same.MaxBy(file => file.Provenance.Shard is not null)!, server))
            .ToList();
        files[0] = files[0] with { Provenance = files[0].Provenance with { Warnings = [.. _warnings.Distinct()] } };
        return files;
    }

    public void Dispose() => _opened.ForEach(store => store.Dispose());

    static (IStore, string) Identify(RdbFile file) => (file.Store, file.Stored.Name);

    void AddLatest(IStore store)
    {
        var request = new LatestRequest();
        var latest = new RestoreFinder(store, token).FindLatest(request);
        _found.AddRange(RdbFile.AllOf(store, latest.Backup!, key, token));
        var warnings = latest.Skipped.Describe(request.SecondsRemedy);
        _warnings.AddRange(warnings.DefaultIfEmpty($"the latest backup is {latest.Backup!.Id}"));
    }

    List<ListedFile> List(IStore store, string folder)
    {
        var files = FileListing.ListRecursively(store, folder, token).Take(ArchiveIndex.MaxEntries + 1).ToList();
        return files.Count <= ArchiveIndex.MaxEntries ? files : throw new TransferException(
            Failure.BadFile,
            $"{folder} in {store.Location} has more than {ArchiveIndex.MaxEntries:N0} files: name the data folder");
    }

    void AddFolder(IStore store, string name, List<ListedFile> files) =>
        _found.AddRange(new FolderSearch(name, files, new FileOpener(store, key, token), _warnings).Run());

    void AddFile(IStore store, ListedFile file)
    {
        var opener = new FileOpener(store, key, token);
        if (file.BaseName is FileNames.NodesConf or FileNames.NodesJson)
        {
            Add(store, file.Folder);
            return;
        }

        var format = opener.DetectFormat(file);
        if (format is Format.Tar or Format.Zip)
        {
            var archive = Track(OpenArchive(opener.Open(file), format));
            AddFolder(archive, file.Name, [.. archive.Files]);
        }
        else if (format == Format.Manifest || FileNames.IsManifest(file.BaseName))
        {
            _found.Add(opener.OpenManifest(file, Find));
        }
        else if (FindContainingAof() is { } containing)
        {
            _found.Add(containing);
        }
        else
        {
            var isPart = FileNames.ManifestOf(file.BaseName) is not null;
            _found.Add(isPart ? throw IncompleteAof(file.Name) : opener.OpenSingle(file, format));
            if (FindAdjacentAof() is { } aof)
            {
                _dumpsNextToAof.Add((_found[^1], opener.Open(aof)));
            }
        }

        ListedFile? Find(string name) => FileListing.Find(store, name, token);

        // Finds a manifest that lists this file. After an upgrade from Redis 6, the base keeps its old name.
        RdbFile? FindContainingAof()
        {
            var name = FileNames.ManifestOf(file.BaseName)
                ?? (FileNames.IsAof(file.BaseName) ? file.BaseName + FileNames.ManifestSuffix : null);
            var containing = name is not null && Find(file.Folder + name) is { } manifest
                ? opener.OpenManifest(manifest, Find)
                : null;
            return containing?.Provenance.AofParts.Any(part => part.Stored.Name == file.Name) == true
                ? containing
                : null;
        }

        ListedFile? FindAdjacentAof() => file.BaseName == "dump.rdb"
            ? Find($"{file.Folder}appendonlydir/appendonly.aof.manifest") ?? Find($"{file.Folder}appendonly.aof")
            : null;
    }

    ReadOnlyStore OpenArchive(RdbFile file, Format format)
    {
        progress.Begin($"reading {file.Stored.Name}", file.Stored.Size);
        return format == Format.Tar
            ? new TarStore(file, progress, token)
            : file.Read(plain => new ZipStore(file.Stored.Name, ScratchStore.Spool(plain, token)), progress, token);
    }

    RdbFile ToDump(RdbFile file, TemporaryServer server)
    {
        var name = file.Stored.Name;
        var parts = file.Provenance.AofParts;
        if (parts is [])
        {
            return file;
        }

        if (parts[0].Stored.Name.EndsWith(".base.rdb", StringComparison.Ordinal)
            && parts.Skip(1).All(part => part.Stored.Size == 0))
        {
            return parts[0] with { Provenance = file.Provenance };
        }

        progress.Begin("starting a temporary server");
        var result = server.Replay(name, Fill, token);
        var store = Track(new ScratchStore(name, result.Dump));
        _warnings.AddRange(result.ModuleData.Select(CheckedFiles.DescribeModuleData));
        _warnings.AddRange(result.Warnings.Select(warning => $"{name}: {warning}"));
        return new RdbFile(store, store.File.Stored, Key: null)
        {
            Provenance = file.Provenance with { Checksum = result.Checksum },
        };

        void Fill(ReplayFile replay)
        {
            progress.Begin($"reading {name}", parts.Sum(part => part.Stored.Size));
            var commands = parts.Sum(part => part.Read(replay.Add, progress, token));
            if (commands == 0 && file.Provenance.Origin.IsAofBase)
            {
                throw IncompleteAof(name);
            }

            progress.Begin($"replaying {Plural.WithSeparators(commands, "command")}");
        }
    }

    T Track<T>(T store)
        where T : IStore
    {
        _opened.Add(store);
        return store;
    }
}
