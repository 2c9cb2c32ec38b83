using Microsoft.Win32.SafeHandles;
using Slotwise.Data.Stores;

namespace Slotwise.Data.Files;

/// <summary>One temporary file, which can be read many times.</summary>
sealed class ScratchStore(string name, FileStream content) : ReadOnlyStore(name)
{
    readonly SafeFileHandle _handle = content.SafeFileHandle;

    public ListedFile File { get; } = new(name, content.Length, ChangedAt: null);

    public override IEnumerable<ListedFile> Files => [File];

    /// <summary>Copies a stream to a temporary file, for input that must be read twice or needs seeking.</summary>
    public static FileStream Spool(Stream stream, CancellationToken token)
    {
        FileStream? file = null;
        try
        {
            file = ScratchFile.Create();
            var chunk = new byte[256 << 10];

            // A pipe's read cannot be cancelled.
            for (int count; (count = Task.Run(() => stream.Read(chunk), token).WaitAsync(token).Await()) > 0;)
            {
                ArchiveIndex.AssertSize(file.Position + count);
                RandomAccess.Write(file.SafeFileHandle, chunk.AsSpan(0, count), file.Position);
                file.Position += count;
            }

            return Interlocked.Exchange(ref file, null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TransferException(
                Failure.StoreRefused,
                $"cannot keep a copy in {Path.GetTempPath()} ({error.Message}): free some space, or set TMPDIR",
                error);
        }
        finally
        {
            file?.Dispose();
        }
    }

    public override Stream Read(StoredFile file, CancellationToken token)
    {
        var at = 0L;
        return new SourceStream(buffer =>
        {
            var count = RandomAccess.Read(_handle, buffer, at);
            at += count;
            return count;
        });
    }

    public override void Dispose() => content.Dispose();
}
