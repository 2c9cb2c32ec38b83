namespace Slotwise.Data.Files;

/// <summary>Lists an archive's files without extracting them, named as if the archive were a folder.</summary>
sealed class ArchiveIndex(string archive)
{
    public const int MaxEntries = 10_000;

    const long MaxBytes = 1L << 40;
    const int MaxNameLength = 512;

    readonly Dictionary<string, (ListedFile File, int Number)> _files = [];
    int _entries;
    long _bytes;

    public enum EntryKind
    {
        File,
        Link,
        Other,
    }

    public IEnumerable<ListedFile> Files => _files.Values.Select(one => one.File);

    public static void AssertSize(long bytes)
    {
        if (bytes is < 0 or > MaxBytes)
        {
            throw Refuse($"it holds more than {ByteText.Of(MaxBytes)}", "name the files one by one");
        }
    }

    /// <summary>Returns a file's zero-based position among the archive's entries, by which it is read.</summary>
    public int NumberOf(string name) => _files[name].Number;

    /// <summary>Validates and adds an entry. If two have the same name, the later wins, as in extraction.</summary>
    public void Add(string name, EntryKind kind, long size, DateTimeOffset changedAt)
    {
        const string Remedy = "pack only the data folder";
        var parts = name.Split('/', '\\').Where(part => part is not ("" or ".")).ToList();
        if (name.Length > MaxNameLength || name.Any(char.IsControl))
        {
            throw Refuse($"the archive has a name with control characters, or of over {MaxNameLength}", Remedy);
        }

        if (parts.Contains(".."))
        {
            throw Refuse($"the archive has .. in the name {name}", $"{Remedy}, from inside it");
        }

        if (kind == EntryKind.Link)
        {
            throw Refuse($"the archive has the link {name}", "pack the files themselves (tar -h --hard-dereference)");
        }

        if (_entries == MaxEntries)
        {
            throw Refuse($"the archive has more than {MaxEntries:N0} entries", Remedy);
        }

        _bytes += size;
        AssertSize(_bytes);
        if (kind == EntryKind.File)
        {
            var file = new ListedFile(string.Join('/', parts.Prepend(archive)), size, changedAt);
            _files[file.Name] = (file, _entries);
        }

        _entries++;
    }

    static TransferException Refuse(string cause, string remedy) => new(Failure.BadFile, $"{cause}: {remedy}");
}
