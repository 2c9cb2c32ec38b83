using Slotwise.Data.Catalogue;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Restores;

/// <summary>Recognizes the parts of an append-only file, so that none is taken for all keys of its server.</summary>
public static class AppendOnlyFiles
{
    const string BaseEnding = ".base.rdb";
    const int LargestManifest = 64 << 10;

    /// <summary>For a folder on this machine that is no backup.</summary>
    public static void AssertNoneIn(string folder)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 };
        if (Directory.Exists(folder) && !File.Exists(Path.Combine(folder, Manifest.FileName))
            && Directory.EnumerateFiles(folder, "*.aof", options).Any())
        {
            throw OtherFormats.AppendOnly("the folder has an append-only file").In(folder);
        }
    }

    /// <summary>A base has all keys only if its manifest lies beside it, and shows that no write came later.</summary>
    /// <param name="saysBase">Valkey also uses a copy from its master as a base, which then does not say so.</param>
    internal static void AssertIsWhole(RdbFile file, bool saysBase, CancellationToken token)
    {
        var isNamedBase = file.Stored.Name.EndsWith(BaseEnding, StringComparison.Ordinal);
        if (isNamedBase ? !HasNoLaterWrites(file, token) : saysBase)
        {
            throw OtherFormats.AppendOnly("this is only the base of an append-only file, without the later writes")
                .In(file.Stored.Name);
        }
    }

    /// <summary>Whether this is the dump in a data directory that also has an append-only file.</summary>
    internal static bool LieBeside(RdbFile file, CancellationToken token)
    {
        const string Dump = "dump.rdb";
        return Path.GetFileName(file.Stored.Name) == Dump
            && (Exists("appendonly.aof") || Exists("appendonlydir/appendonly.aof.manifest"));

        bool Exists(string name)
        {
            try
            {
                return file.Store.SizeOf(file.Stored.Name[..^Dump.Length] + name, token) > 0;
            }
            catch (TransferException error) when (!error.MayPass)
            {
                return false;
            }
        }
    }

    static bool HasNoLaterWrites(RdbFile file, CancellationToken token)
    {
        var (store, name) = (file.Store, file.Stored.Name);
        var folder = name[..^Path.GetFileName(name).Length];
        try
        {
            var listed = RdbFile.Find(store, Path.ChangeExtension(name[..^BaseEnding.Length], "manifest"), null, token);
            using var text = new StreamReader(store.Read(listed.Stored, token));
            var lines = listed.Stored.Size > LargestManifest ? [] : text.ReadToEnd().Trim().Split('\n');
            return lines.Length > 1 && lines.All(line => line.Split(' ') switch
            {
                ["file", var part, "seq", _, "type", "b", ..] => folder + part == name,
                ["file", var part, "seq", _, "type", "i", ..] => store.SizeOf(folder + part, token) == 0,
                _ => false,
            });
        }
        catch (TransferException error) when (!error.MayPass)
        {
            return false;
        }
    }
}
