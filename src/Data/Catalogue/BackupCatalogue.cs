using System.Text.Json;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Catalogue;

/// <summary>The backups in a store. The store is the only record of them.</summary>
public sealed class BackupCatalogue(IStore store, CancellationToken token)
{
    public const string Latest = "latest";

    const int MaxManifestBytes = 4 << 20;

    /// <summary>Lists the complete backups whose IDs have the prefix, oldest first.</summary>
    /// <param name="onBroken">Receives the error of each backup that has a manifest but is unusable.</param>
    public IEnumerable<Manifest> List(string prefix, Action<TransferException> onBroken) =>
        ReadAll(prefix, (_, error) => onBroken(error));

    IEnumerable<Manifest> ReadAll(string prefix, Action<BackupId, TransferException> onBroken)
    {
        foreach (var (id, manifest, damage) in ListFolders(prefix).Where(HasManifest).Select(TryRead))
        {
            if (manifest is not null)
            {
                yield return manifest;
            }
            else
            {
                onBroken(id, damage!.Reason == Failure.BadFile || damage.IsArchived ? damage : throw damage);
            }
        }
    }

    public Manifest Find(string id) => ListFolders(id).Exists(folder => $"{folder.Key}" == id && HasManifest(folder))
        ? Read(id)
        : throw new TransferException(
            Failure.NoSuchBackup,
            $"{store.Location} has no backup {id}: check the prefix, and see slotwise backup list");

    /// <summary>Lists all backups with the ID prefix, oldest first. The manifests omit the file names.</summary>
    internal List<ListedBackup> ListWithErrors(string prefix) =>
    [
        .. from listed in ListFolders(prefix).Where(HasManifest).Select(TryRead)
           select listed.Manifest is { } one
               ? listed with { Manifest = one with { Shards = [.. one.Shards.Select(Shorten)] } }
               : listed,
    ];

    /// <summary>
    /// Lists the backups that retention counts. It skips unreadable ones, which a later release may have written, and
    /// those dated in the future.
    /// </summary>
    /// <param name="archived">The cluster's backups whose manifests are in an archive tier.</param>
    internal List<Manifest> ListOwn(BackupOwner owner, DateTimeOffset now, out List<BackupId> archived)
    {
        var unread = new List<BackupId>();
        List<Manifest> own =
        [
            .. from one in ReadAll($"{owner.Name}-", (id, error) => unread.AddRange(error.IsArchived ? [id] : []))
               where IsOwn(BackupId.Parse(one.Id)!) && one.TakenAt <= now
               select one with { Shards = [.. one.Shards.Select(Shorten)] },
        ];
        archived = unread.FindAll(IsOwn);
        return own;

        bool IsOwn(BackupId id) => !id.IsPinned && owner.Owns(id);
    }

    /// <summary>Reads a folder's manifest. The folder name overrides its ID, because users rename copies.</summary>
    public Manifest Read(string folder)
    {
        var name = $"{folder}/{Manifest.FileName}";
        using var text = store.Read(new StoredFile(name, store.SizeOf(name, token)), token);
        try
        {
            var left = MaxManifestBytes;
            using var json = JsonDocument.Parse(new SourceStream(buffer =>
                text.Read(buffer) is var count && (left -= count) > 0 ? count : throw new JsonException("too large")));
            if (json.RootElement.GetProperty("format").GetInt32() is not Manifest.CurrentFormat and var format)
            {
                throw new TransferException(Failure.BadFile, $"{name} has format {format}: use a newer Slotwise");
            }

            var manifest = json.Deserialize(ManifestJson.Default.Manifest)!;
            return IsValid(manifest) ? manifest with { Id = folder } : throw new JsonException("wrong files or slots");
        }
        catch (Exception error)
            when (error is JsonException or FormatException or InvalidOperationException or KeyNotFoundException)
        {
            throw TransferException.Damaged("is no valid manifest", error).WithLocation(name);
        }
    }

    internal static bool HasManifest(IEnumerable<StoredFile> folder) => folder.Any(IsManifest);

    internal List<IGrouping<BackupId, StoredFile>> ListFolders(string prefix) =>
    [
        .. from file in ListOutsideHistory(prefix)
           let id = BackupId.Parse(file.Name)
           where id is not null && file.Name.Contains('/', StringComparison.Ordinal)
           group file by id into folder
           orderby folder.Key.StartedAt
           select folder,
    ];

    /// <summary>Deletes the files, manifest first, so that a partly deleted backup is never listed.</summary>
    internal void Delete(IEnumerable<StoredFile> folder)
    {
        foreach (var file in folder.OrderByDescending(IsManifest))
        {
            store.Delete(file.Name, token);
        }
    }

    ListedBackup TryRead(IGrouping<BackupId, StoredFile> folder)
    {
        try
        {
            var manifest = Read(folder.Key.ToString());
            AssertComplete(manifest, folder);
            return new ListedBackup(folder.Key, manifest, Damage: null);
        }
        catch (TransferException error) when (!error.IsTransient)
        {
            return new ListedBackup(folder.Key, Manifest: null, error);
        }
    }

    /// <summary>
    /// Lists the store's files except the point-in-time history. That can fill over 100 listing pages a week, so a
    /// large one is skipped by listing each possible first character of the other names separately.
    /// </summary>
    List<StoredFile> ListOutsideHistory(string prefix)
    {
        const string FirstCharacters = "0123456789abcdefghijklmnopqrstuvwxyz";
        const int MaxSkipped = 3000;
        var files = new List<StoredFile>();
        var skipped = 0;
        foreach (var file in store.List(prefix, token))
        {
            if (!file.Name.StartsWith(HistoryNames.Prefix, StringComparison.Ordinal))
            {
                files.Add(file);
            }
            else if (++skipped > MaxSkipped && prefix == "" && store.ListsByName)
            {
                return [.. FirstCharacters.SelectMany(first => store.List($"{first}", token))];
            }
        }

        return files;
    }

    /// <summary>Drops unneeded fields, so that thousands of manifests fit into a Job's memory.</summary>
    static ShardFile Shorten(ShardFile shard) => new("", string.Intern(shard.Slots), "", "", 0, 0, "", shard.Keys);

    internal static bool IsManifest(StoredFile file) =>
        file.Name.EndsWith($"/{Manifest.FileName}", StringComparison.Ordinal);

    static bool IsValid(Manifest manifest) =>
        manifest.Shards.All(shard => shard is not null && !shard.File.AsSpan().ContainsAny('/', '\\', '\0'))
        && manifest.Shards.Aggregate(SlotSet.Empty, (all, shard) => all.Union(SlotSet.Parse(shard.Slots))).IsFull;

    static void AssertComplete(Manifest manifest, IEnumerable<StoredFile> folder)
    {
        var files = manifest.Shards.Select(shard => new StoredFile($"{manifest.Id}/{shard.File}", shard.Bytes));
        if (files.Except(folder).FirstOrDefault() is { } missing)
        {
            throw TransferException.Damaged("is missing, or has another size").WithLocation(missing.Name);
        }
    }
}

/// <summary>A listed backup with its manifest, or with the reason why it is unusable.</summary>
sealed record ListedBackup(BackupId Id, Manifest? Manifest, TransferException? Damage);
