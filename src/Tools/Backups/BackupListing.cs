using Slotwise.Data;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Stores;

namespace Slotwise.Tools.Backups;

/// <summary>Reads and formats the backups for <c>slotwise backup list</c>.</summary>
static class BackupListing
{
    /// <summary>The maximum number of files scanned to suggest the folder that the user meant.</summary>
    const int MaxSearched = 3000;

    public static Manifest[] Read(BackupSource source, Action<TransferException> onBroken, CancellationToken token)
    {
        var owner = source.Named?.Owner;
        var start = source.Named?.Id is { } id ? $"{id}/" : owner is null ? "" : $"{owner}-";
        var all = new BackupCatalogue(source.Store, token).List(start, onBroken);
        return [.. all.Where(one => one.Cluster == (owner ?? one.Cluster))];
    }

    public static string Table(Manifest[] backups)
    {
        string[][] rows =
        [
            ["ID", "NAMESPACE", "KEYS", "SIZE", "NOTES"],
            .. backups.Select(one =>
                new[] { one.Id, one.Namespace, $"{one.Keys}", ByteText.Of(one.Bytes), Remarks(one) }),
        ];
        return TextLayout.Table(rows, TextLayout.TerminalWidth).TrimEnd();
    }

    public static string DescribeNone(BackupSource source, Func<string, IStore> open, CancellationToken token)
    {
        var place = source.Store.Location;
        if (source.Named is { } named)
        {
            return $"{place} has no backup {named.Id ?? $"of {named.Owner ?? "any cluster"}"}.";
        }

        var isUrl = BackupSource.IsUrl(place);
        var folders =
            from file in isUrl ? SearchBucket(string.Join('/', place.Split('/').Take(3)), open, token) : Search(place)
            let parts = file.Split('/', '\\')
            where parts is [_, .., var folder, Manifest.FileName] && BackupId.Parse(folder) is not null
            select string.Join('/', parts[..^2]);
        var advice = folders.Distinct().Take(5).ToList() is [_, ..] others
            ? $"There are some in {string.Join(", ", others)}."
            : isUrl ? "Check the prefix: it is that of spec.backup.store."
            : "For those of a cluster, write rediscluster/NAME.";
        return $"There are no backups in {(isUrl ? "" : "the directory ")}{place}. {advice}";
    }

    static IEnumerable<string> Search(string directory) => Directory
        .EnumerateFiles(directory, "*", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 3 })
        .Take(MaxSearched);

    /// <summary>
    /// Lists files from the bucket's root, to suggest the backup folder that the user meant. Returns none if the
    /// bucket's access policy allows only one prefix.
    /// </summary>
    static List<string> SearchBucket(string bucket, Func<string, IStore> open, CancellationToken token)
    {
        var files = new List<string>();
        TransferException.Catch(() =>
        {
            using var store = open(bucket);
            files.AddRange(store.List("", token).Take(MaxSearched).Select(file => $"{bucket}/{file.Name}"));
        });
        return files;
    }

    static string Remarks(Manifest backup)
    {
        string?[] remarks =
        [
            backup.Consistent ? null : "inconsistent",
            backup.Verified == Verification.Records ? null : "checksums only",
            backup.Encrypted ? "encrypted" : null,
        ];
        return string.Join(", ", remarks.OfType<string>().DefaultIfEmpty("-"));
    }
}
