using System.Security.Cryptography;

namespace Slotwise.Data.Streams;

/// <summary>The user's secret, from which a key is derived for each file. See docs/contributing/formats.md.</summary>
public sealed class EncryptionKey
{
    /// <summary>Where the user can provide the key, for error messages.</summary>
    public const string KeyOptionsHint = "store.encryptionSecret, or --encryption-key-file";

    internal const int HeaderLength = 40;
    internal const int ChunkLength = 64 << 10;
    internal const int TagLength = 16;

    const int Iterations = 600_000;

    readonly byte[] _secret;
    readonly Lock _lock = new();

    /// <summary>The cached PBKDF2 result. Deriving it is slow by design, so the files of a backup share it.</summary>
    (byte[] Salt, byte[] Key)? _stretched;

    /// <param name="secret">The secret. Trailing line breaks are ignored, because editors add them.</param>
    public EncryptionKey(ReadOnlySpan<byte> secret)
    {
        _secret = secret.TrimEnd("\r\n"u8).ToArray();
        if (_secret.Length == 0)
        {
            throw new TransferException(
                Failure.WrongKey, "the encryption key is empty: make one with openssl rand -base64 32");
        }
    }

    internal static ReadOnlySpan<byte> Magic => "SLOTENC1"u8;

    internal static byte[] NonceOf(long chunk)
    {
        var nonce = new byte[12];
        BinaryPrimitives.WriteInt64BigEndian(nonce.AsSpan(4), chunk);
        return nonce;
    }

    internal byte[] NewHeader()
    {
        lock (_lock)
        {
            _stretched ??= Stretch(RandomNumberGenerator.GetBytes(16));
            return [.. Magic, .. _stretched.Value.Salt, .. RandomNumberGenerator.GetBytes(16)];
        }
    }

    internal AesGcm CipherOf(byte[] header)
    {
        lock (_lock)
        {
            var salt = header[8..24];
            _stretched = _stretched is { } known && known.Salt.SequenceEqual(salt) ? known : Stretch(salt);
            return new AesGcm(HMACSHA256.HashData(_stretched.Value.Key, header), TagLength);
        }
    }

    (byte[], byte[]) Stretch(byte[] salt) =>
        (salt, Rfc2898DeriveBytes.Pbkdf2(_secret, salt, Iterations, HashAlgorithmName.SHA256, 32));
}
