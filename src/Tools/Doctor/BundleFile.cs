using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Slotwise.Tools.Doctor;

/// <summary>The .tar.gz of <c>--bundle</c>.</summary>
sealed class BundleFile
{
    /// <exception cref="UserErrorException">No file can be created at the path.</exception>
    public BundleFile(string path)
    {
        Path = path;
        var problem = path.Length == 0 ? "the name is empty"
            : Directory.Exists(path) ? "it is a directory"
            : !Directory.Exists(System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(path))) ? "its directory does not exist"
            : null;
        if (problem is not null)
        {
            throw Refuse(problem);
        }
    }

    public string Path { get; }

    /// <summary>Writes all files into one folder, named after the cluster and the time.</summary>
    public async Task WriteAsync(ClusterObservation seen, IReadOnlyDictionary<string, string> files, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = File.Create(Path);
            await using var gzip = new GZipStream(file, CompressionLevel.Optimal);
            await using var tar = new TarWriter(gzip);
            foreach (var (name, text) in files)
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                var entry = new PaxTarEntry(TarEntryType.RegularFile, $"{seen.Key.Name}-{seen.At.UtcDateTime:yyyyMMdd-HHmmss}/{name}") { DataStream = content, ModificationTime = seen.At };
                await tar.WriteEntryAsync(entry, cancellationToken);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Refuse(error.Message.TrimEnd('.'));
        }
    }

    UserErrorException Refuse(string problem) => new($"--bundle {Path}: {problem}: name a file that you may write, such as report.tar.gz");
}
