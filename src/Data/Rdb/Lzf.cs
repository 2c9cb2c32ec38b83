using System.Buffers;

namespace Slotwise.Data.Rdb;

/// <summary>Decompresses LZF with a small window. Libraries need the entire string in memory, up to 512 MiB.</summary>
static class Lzf
{
    /// <summary>The maximum compression ratio: three bytes expand to at most 264.</summary>
    public const int MaxRatio = 88;

    const int Window = 8 << 10;
    const int MaxRunLength = 264;

    public static TransferException Damaged() => TransferException.Damaged("has a string that cannot be unpacked");

    public static void Decompress(RdbInput input, long compressed, long plain, Stream to)
    {
        var output = ArrayPool<byte>.Shared.Rent(8 * Window);
        var end = 0;
        while (compressed > 0 && end <= plain)
        {
            var control = input.ReadByte();
            if (control < 32)
            {
                input.Take(control + 1).CopyTo(output.AsSpan(end));
                end += control + 1;
                compressed -= control + 2;
            }
            else
            {
                var isLong = control >> 5 == 7;
                var length = (control >> 5) + 2 + (isLong ? input.ReadByte() : 0);
                var from = end - 1 - (((control & 31) << 8) | input.ReadByte());
                compressed -= from < 0 ? throw Damaged() : isLong ? 3 : 2;
                while (length-- > 0)
                {
                    output[end++] = output[from++];
                }
            }

            if (end > output.Length - MaxRunLength)
            {
                to.Write(output, 0, end - Window);
                output.AsSpan(end - Window, Window).CopyTo(output);
                plain -= end - Window;
                end = Window;
            }
        }

        to.Write(output, 0, compressed == 0 && end == plain ? end : throw Damaged());
        ArrayPool<byte>.Shared.Return(output);
    }
}
