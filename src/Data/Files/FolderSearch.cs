using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;

namespace Slotwise.Data.Files;

/// <summary>Finds the files that servers would load from a folder or archive, which may hold several servers.</summary>
sealed class FolderSearch(string location, List<ListedFile> listed, FileOpener opener, List<string> warnings)
{
    readonly Dictionary<string, ListedFile> _byName = listed.ToDictionary(file => file.Name);
    readonly List<ListedFile> _files = listed.FindAll(file => !FileNames.IsJunk(file.BaseName));

    /// <summary>
    /// Skips a dump in favor of an AOF. Throws if the AOF is empty, as after a restart with appendonly yes.
    /// </summary>
    /// <returns>A warning.</returns>
    public static string SkipDump(string name, RdbFile aof) => aof.Provenance.AofParts.All(one => one.Stored.Size == 0)
        ? throw Refuse($"the append-only file {aof.Stored.Name} is empty, and would hide {name}: name {name} itself")
        : $"{name} was left out, as a server loads the append-only file beside it: if the server did not use that one, "
            + "name this file alone";

    public RdbFile[] Run()
    {
        if (FindBackup() is { } backup)
        {
            return OpenBackup(backup);
        }

        if (_files.Find(file => HistoryNames.FindOwner(file.Name) is not null) is { } history)
        {
            throw Refuse($"{history.Name} is part of a history, whose bases are of different times: restore a time");
        }

        if (_files.Find(file => FileNames.IsArchive(file.BaseName)) is { } archive)
        {
            throw Refuse($"{location} holds the archive {archive.Name}, which may have keys: extract it and remove it, "
                + "or name the files to read");
        }

        AssertHasAllMasters();
        var manifests = _files.Where(file => FileNames.IsManifest(file.BaseName))
            .ToDictionary(file => file, file => opener.OpenManifest(file, _byName.GetValueOrDefault));
        var parts = manifests.Values.SelectMany(one => one.Provenance.AofParts).Select(part => part.Stored.Name);
        var others = _files.ExceptBy(parts, file => file.Name).ToList();
        var candidates = others.FindAll(IsCandidate);
        var superseded = candidates.FindAll(file => candidates.Exists(other => Supersedes(other, file)));
        var chosen = candidates.Except(superseded).ToList();
        AssertUnambiguous(chosen);
        warnings.AddRange(
            from file in superseded
            from aof in candidates
            where Supersedes(aof, file)
            select SkipDump(file.Name, Open(aof)));
        WarnOfUnused(others.Except(candidates));
        return
        [
            .. from file in chosen
               let opened = Open(file)
               select opened with { Provenance = AddTopology(opened.Provenance, file) },
        ];

        RdbFile Open(ListedFile file) =>
            manifests.GetValueOrDefault(file) ?? opener.OpenSingle(file, opener.DetectFormat(file));
    }

    static TransferException Refuse(string message) => new(Failure.BadFile, message);

    /// <summary>Returns the folder of a Slotwise backup; null if there is none.</summary>
    string? FindBackup() =>
        _files.Where(file => FileNames.IsBackupFile(file.BaseName))
            .Select(file => file.Folder).Distinct().ToList() switch
        {
            [] => null,
            [var folder] => _byName.ContainsKey(folder + Manifest.FileName)
                ? folder
                : throw Refuse($"{folder}{Manifest.FileName} is missing, so that backup is unfinished: use another"),
            var folders => folders.Find(IsNamed) ?? throw Refuse(
                $"{location} holds {folders.Count} backups: name one that slotwise backup list shows, or latest"),
        };

    bool IsNamed(string folder) => folder == "" || folder.TrimEnd('/') == location.TrimEnd('/');

    /// <summary>Opens a backup. One in a subfolder is refused if other data files exist, which may be newer.</summary>
    RdbFile[] OpenBackup(string folder)
    {
        var others = _files.FindAll(file => file.Folder != folder || !FileNames.IsBackupFile(file.BaseName));
        if (!IsNamed(folder) && others.Find(file => FileNames.MayHoldKeys(file.BaseName)) is { } other)
        {
            throw Refuse($"{location} holds both the backup {folder} and {other.Name}: name the backup or the files to "
                + "read, or archive only those");
        }

        WarnOfUnused(others);
        return opener.OpenBackup(folder);
    }

    /// <summary>Checks that a redis-cli cluster backup is complete, using nodes.json, which it writes last.</summary>
    void AssertHasAllMasters()
    {
        foreach (var folder in _files.GroupBy(file => file.Folder, file => FileNames.Uncompressed(file.BaseName)))
        {
            var dumps = folder.Where(FileNames.IsDump).ToList();
            if (_byName.GetValueOrDefault(folder.Key + FileNames.NodesJson) is { } list)
            {
                var missing = opener.Parse(list, TopologyFiles.ParseJson)
                    .Find(id => !dumps.Exists(name => name.Contains(id, StringComparison.Ordinal)));
                if (missing is not null)
                {
                    throw Refuse($"{list.Name} names the master {missing}, whose RDB file is missing: copy the whole "
                        + "folder again, or name the files that are left");
                }
            }
            else if (dumps.Exists(name => name.Split('-') is ["redis" or "valkey", "node", .., { Length: 44 }]))
            {
                throw Refuse($"{folder.Key}{FileNames.NodesJson} is missing, so redis-cli --cluster backup may not "
                    + "have finished: run it again, or name the RDB files");
            }
        }
    }

    /// <summary>
    /// Whether a file is an RDB dump, a single-file AOF or an AOF manifest, and so can be loaded by itself. Like a
    /// server, this ignores AOF parts that their manifest does not list.
    /// </summary>
    bool IsCandidate(ListedFile file)
    {
        if (FileNames.ManifestOf(file.BaseName) is not { } manifest)
        {
            return FileNames.IsManifest(file.BaseName) || FileNames.IsAof(file.BaseName)
                || FileNames.IsDump(file.BaseName);
        }

        return _byName.ContainsKey(file.Folder + manifest) ? false : throw FileOpener.IncompleteAof(file.Name);
    }

    /// <summary>
    /// Whether the AOF supersedes the dump. Servers that share a folder use names such as dump-7001.rdb and
    /// appendonly-7001.aof.
    /// </summary>
    bool Supersedes(ListedFile aof, ListedFile file)
    {
        if (FileNames.IsDump(aof.BaseName) || WorkingDirOf(aof) != file.Folder)
        {
            return false;
        }

        var name = FileNames.Uncompressed(file.BaseName);
        if (name == "dump.rdb")
        {
            return aof.Folder == $"{file.Folder}appendonlydir/"
                || FileNames.Uncompressed(aof.BaseName) == "appendonly.aof";
        }

        var stem = aof.BaseName.Split(".aof")[0].Replace("appendonly", "dump", StringComparison.Ordinal);
        return name == $"{stem}.rdb" || aof.BaseName == name + FileNames.ManifestSuffix;
    }

    /// <summary>Refuses extra files in a server's folder, which may be older copies or other masters' files.</summary>
    void AssertUnambiguous(List<ListedFile> chosen)
    {
        if (chosen is [])
        {
            throw Refuse($"{location} has no file that ends in .rdb, .aof or .manifest: name the file itself");
        }

        foreach (var standard in chosen.Where(file => FileNames.IsDefaultName(file.BaseName)))
        {
            var workingDir = WorkingDirOf(standard);
            if (chosen.Find(one => one != standard && one.Name.StartsWith(workingDir, StringComparison.Ordinal))
                is { } other)
            {
                throw Refuse($"a server would load {standard.Name}, and its folder also has {other.Name}: name the "
                    + "files to read, or archive only those");
            }
        }
    }

    /// <summary>Returns the working directory of the server that wrote the file.</summary>
    string WorkingDirOf(ListedFile file)
    {
        if (!FileNames.IsManifest(file.BaseName) || file.Folder == "")
        {
            return file.Folder;
        }

        var folder = file with { Name = file.Folder[..^1] };
        var isInWorkingDir = folder.BaseName == "appendonlydir" || _byName.ContainsKey($"{folder.Folder}dump.rdb")
            || _byName.ContainsKey(folder.Folder + FileNames.NodesConf);
        return isInWorkingDir ? folder.Folder : file.Folder;
    }

    /// <summary>
    /// Adds the role and slots from nodes.conf to what is known of a data file. This applies only to default file
    /// names, because a file with another name may be from another server.
    /// </summary>
    Provenance AddTopology(Provenance known, ListedFile file) =>
        !FileNames.IsDefaultName(file.BaseName) ? known : known with
        {
            IsFullDataSet = true,
            Shard = _byName.GetValueOrDefault(WorkingDirOf(file) + FileNames.NodesConf) is { } nodes
                ? opener.Parse(nodes, TopologyFiles.ParseConf)
                : null,
        };

    void WarnOfUnused(IEnumerable<ListedFile> files)
    {
        if (files.Where(file => FileNames.MayHoldKeys(file.BaseName)).ToList() is [var first, .. var rest])
        {
            var more = rest is [] ? "was" : $"and {rest.Count} more files were";
            warnings.Add($"{first.Name} {more} not read");
        }
    }
}
