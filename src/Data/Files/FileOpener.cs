using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Files;

/// <summary>Opens the files of one store, and detects their format from their first bytes.</summary>
sealed class FileOpener(IStore store, EncryptionKey? key, CancellationToken token)
{
    /// <summary>How many bytes detection needs. A tar archive has its magic at bytes 257 to 261.</summary>
    const int DetectionBytes = 262;
    const int MaxTextBytes = 4 << 20;

    public enum Format
    {
        Rdb,
        Commands,
        Manifest,
        Tar,
        Zip,
        Empty,
        Unknown,
    }

    public static TransferException IncompleteAof(string name) => new(
        Failure.BadFile,
        $"{name} is only a part of an append-only file, and no manifest beside it lists it: name the whole "
        + "appendonlydir, or give the file a plain name such as all.aof if no other part is left");

    public RdbFile Open(ListedFile file) => new(store, file.Stored, key);

    public Format DetectFormat(ListedFile file) =>
        Open(file).Read(plain => FormatOf(new RdbInput(plain).Peek(DetectionBytes)), null, token);

    public T Parse<T>(ListedFile file, Func<string, T> parse) => Open(file).Read(
        plain =>
        {
            using var text = new MemoryStream();
            plain.CopyTo(new SinkStream(bytes => text.Write(text.Length < MaxTextBytes
                ? bytes
                : throw TransferException.Damaged($"has over {ByteText.Of(MaxTextBytes)}"))));
            text.Position = 0;
            return parse(new StreamReader(text).ReadToEnd());
        },
        null,
        token);

    public RdbFile[] OpenBackup(string folder) =>
        RdbFile.AllOf(store, new BackupCatalogue(store, token).Read(folder.TrimEnd('/')), key, token);

    /// <summary>Opens an RDB dump or a single-file AOF.</summary>
    public RdbFile OpenSingle(ListedFile file, Format format)
    {
        var isNamedAof = FileNames.IsAof(file.BaseName);
        if (format is not (Format.Rdb or Format.Commands) && !(format == Format.Empty && isNamedAof))
        {
            throw new TransferException(
                Failure.BadFile,
                $"{file.Name}: this is no RDB file{(format == Format.Empty ? ", but empty" : "")}: name a dump.rdb, "
                + "an append-only file, a data folder, or a tar, tar.gz or zip of those");
        }

        var origin = format == Format.Rdb ? Open(file).ReadKeys(reader => reader.ReadOrigin(), null, token) : default;
        var provenance = format != Format.Rdb || isNamedAof || origin.IsAofBase || origin.IsAofPreamble
            ? DescribeAof([file]) with { Origin = new() { IsAofBase = origin.IsAofBase && !isNamedAof } }
            : new Provenance { Origin = origin, WrittenAt = origin.SavedAt };
        return Open(file) with { Provenance = provenance };
    }

    /// <param name="find">Looks up a file by its full name, or returns null.</param>
    public RdbFile OpenManifest(ListedFile manifest, Func<string, ListedFile?> find)
    {
        var parts = Parse(manifest, AofManifest.Parse).ConvertAll(name => find(manifest.Folder + name)
            ?? throw new TransferException(
                Failure.BadFile,
                $"{manifest.Name} names {name}, which is missing or cannot be read: copy the whole folder again, "
                + "while the server does not rewrite its append-only file"));
        return Open(manifest) with { Provenance = DescribeAof(parts) };
    }

    /// <summary>
    /// Detects the format. Order matters: a key may contain "ustar", and a tar may start with any name.
    /// </summary>
    static Format FormatOf(ReadOnlySpan<byte> start) => start switch
    {
        [] => Format.Empty,
        _ when RdbVersion.Of(start) is not null => Format.Rdb,
        [(byte)'*', >= (byte)'1' and <= (byte)'9', ..] => Format.Commands,
        _ when start.StartsWith("#TS:"u8) => Format.Commands,
        [(byte)'P', (byte)'K', 3 or 5, 4 or 6, ..] => Format.Zip,
        { Length: DetectionBytes } when start.EndsWith("ustar"u8) => Format.Tar,
        _ when start.StartsWith("file "u8) => Format.Manifest,
        _ => Format.Unknown,
    };

    Provenance DescribeAof(List<ListedFile> parts) => new()
    {
        AofParts = parts.ConvertAll(Open),
        IsFullDataSet = true,
        WrittenAt = parts.Max(part => part.ChangedAt),
    };
}
