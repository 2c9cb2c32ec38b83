using System.Buffers;

namespace Slotwise.Gateway;

/// <summary>The settings as last read. The file is polled by path, as the kubelet swaps a symlink above it.</summary>
sealed class SettingsFile(string path, GatewayLog log)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(150);

    /// <summary>The maximum size of a Secret.</summary>
    const int MaxLength = 1 << 20;

    volatile LoadedSettings? _current;
    byte[]? _content;
    string? _lastError;

    public LoadedSettings Current => _current ?? throw new InvalidOperationException("no settings were read yet");

    /// <summary>Rereads the file, and returns whether the settings changed. An invalid file is ignored.</summary>
    public bool Reload()
    {
        try
        {
            if (!ReadChange())
            {
                return false;
            }

            _lastError = null;
            _current = new LoadedSettings(_content, _current);
            log.SettingsRead(_current.Stamp, _current);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            if (_lastError != error.Message)
            {
                _lastError = error.Message;
                log.SettingsUnusable(path, error.Message);
            }

            return false;
        }
    }

    bool ReadChange()
    {
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        var length = RandomAccess.GetLength(file);
        var buffer = ArrayPool<byte>.Shared.Rent(length <= MaxLength ? (int)length : throw new FormatException("it is larger than 1 MiB"));
        try
        {
            var content = buffer.AsSpan(0, RandomAccess.Read(file, buffer, fileOffset: 0));
            if (_content is not null && content.SequenceEqual(_content))
            {
                return false;
            }

            _content = content.ToArray();
            return true;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer, clearArray: true);
        }
    }
}
