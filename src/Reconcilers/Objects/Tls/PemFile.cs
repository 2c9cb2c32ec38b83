using System.Buffers.Text;
using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// A PEM file, parsed line by line as OpenSSL does. .NET's parser also accepts files with which no server starts.
/// </summary>
/// <param name="Blocks">The blocks before the first damaged one.</param>
/// <param name="Error">Why OpenSSL rejects the file, and the fix; null if it does not.</param>
/// <param name="SkipReason">Why OpenSSL skips a malformed block, and the fix; null if it skips none.</param>
sealed record PemFile(IReadOnlyList<PemBlock> Blocks, string? Error, string? SkipReason)
{
    const string Dashes = "-----";
    const string Begin = $"{Dashes}BEGIN ";
    const char ByteOrderMark = '\uFEFF';

    public static PemFile Read(string text)
    {
        var (blocks, body) = (new List<PemBlock>(), new StringBuilder());
        var (number, isEncrypted) = (0, false);
        string? label = null, skipReason = null;
        foreach (var range in text.AsSpan().Split('\n'))
        {
            var line = text.AsSpan(range).TrimEnd().TrimStart(ByteOrderMark);
            number++;
            if (label is null && line.Contains(Begin, StringComparison.Ordinal))
            {
                label = ReadLabel(line);
                skipReason ??= label is null ? Explain(line, number) : null;
                (body.Length, isEncrypted) = (0, false);
            }
            else if (label is not null && line.Contains(Dashes, StringComparison.Ordinal))
            {
                var content = body.ToString();
                if (!line.SequenceEqual($"{Dashes}END {label}{Dashes}") || !Base64.IsValid(content))
                {
                    var cause = Base64.IsValid(content) ? "has no END line of its own" : "is not base64";
                    return new(blocks, $"the block that ends in line {number} {cause}: store it as issued", skipReason);
                }

                blocks.Add(new PemBlock(label, Convert.FromBase64String(content), isEncrypted));
                label = null;
            }
            else if (label is not null)
            {
                isEncrypted |= line.StartsWith("Proc-Type:", StringComparison.Ordinal);
                body.Append(line.Contains(':') ? [] : line);
            }
        }

        var error = label is null ? null : "its last block has no END line: store the whole file";
        return new(blocks, error, skipReason ?? (blocks.Count == 0 ? Explain(text) : null));
    }

    static string? ReadLabel(ReadOnlySpan<char> line) =>
        line.StartsWith(Begin, StringComparison.Ordinal)
        && line[Begin.Length..] is var rest
        && rest.IndexOf(Dashes, StringComparison.Ordinal) is > 0 and var end
        && end == rest.Length - Dashes.Length
            ? rest[..end].ToString()
            : null;

    static string Explain(ReadOnlySpan<char> line, int number) =>
        line.Contains("\\n", StringComparison.Ordinal)
            ? $"line {number} has the two characters \\n in place of line breaks: store it with real ones"
        : ReadLabel(line.TrimStart()) is not null ? $"line {number} is indented: store it without the indentation"
        : $"BEGIN in line {number} has no line of its own, as when a template folds lines: store it with line breaks";

    static string Explain(string text) =>
        text.StartsWith("LS0tLS1CRUdJT", StringComparison.Ordinal) ? "it is in base64 twice: decode it once"
        : text.Contains("B\0E\0G\0I\0N", StringComparison.Ordinal) ? "it is in UTF-16: store it as UTF-8"
        : text.Contains('\uFFFD', StringComparison.Ordinal) ? "it is binary, such as DER or PKCS#12: convert it to PEM"
        : "it has no BEGIN line: store the file as issued";
}

/// <summary>The content between a BEGIN and an END line of a PEM file.</summary>
/// <param name="Label">The block's type, such as CERTIFICATE.</param>
/// <param name="Content">The bytes, decoded from base64.</param>
/// <param name="HasCipher">Whether a header says that the content is encrypted.</param>
sealed record PemBlock(string Label, byte[] Content, bool HasCipher)
{
    public bool IsCertificate => Label is "CERTIFICATE" or "X509 CERTIFICATE" or "TRUSTED CERTIFICATE";

    public bool IsPrivateKey => Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    public bool IsEncrypted => HasCipher || Label.StartsWith("ENCRYPTED", StringComparison.Ordinal);

    public string Text => PemEncoding.WriteString(Label, Content);
}
