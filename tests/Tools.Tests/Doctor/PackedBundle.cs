using System.Formats.Tar;
using System.IO.Compression;

namespace Slotwise.Tools.Tests.Doctor;

static class PackedBundle
{
    /// <summary>The text of each file, by its path below the bundle's folder.</summary>
    public static Dictionary<string, string> Unpack(string path)
    {
        using var unpacked = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        using var tar = new TarReader(unpacked);
        var files = new Dictionary<string, string>();
        while (tar.GetNextEntry() is { } entry)
        {
            using var text = new StreamReader(entry.DataStream!, leaveOpen: true);
            files[entry.Name.Split('/', 2)[1]] = text.ReadToEnd();
        }

        return files;
    }
}
