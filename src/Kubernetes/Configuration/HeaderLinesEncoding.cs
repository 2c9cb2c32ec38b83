using System.Text;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// Writes a header in UTF-8, with one HTTP/1.1 line for each value. .NET joins repeated headers with commas, which the
/// API server would read as one group named "a, b", and an encoding is its only hook into how a header is written.
/// </summary>
sealed class HeaderLinesEncoding(string name) : Encoding
{
    /// <summary>
    /// Joins the values of a repeated HTTP header until each is written on its own line. No valid header contains it.
    /// </summary>
    public const char Separator = '\u001f';

    public override int GetByteCount(char[] chars, int index, int count) =>
        UTF8.GetByteCount(Expand(new string(chars, index, count)));

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        UTF8.GetBytes(Expand(new string(chars, charIndex, charCount)), bytes.AsSpan(byteIndex));

    public override int GetMaxByteCount(int charCount) => charCount * UTF8.GetByteCount(Expand($"{Separator}"));

    public override int GetCharCount(byte[] bytes, int index, int count) => throw new NotSupportedException();

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex) =>
        throw new NotSupportedException();

    public override int GetMaxCharCount(int byteCount) => throw new NotSupportedException();

    string Expand(string values) => string.Join($"\r\n{name}: ", values.Split(Separator));
}
