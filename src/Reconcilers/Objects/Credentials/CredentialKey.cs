namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Declares a key of the credentials Secret. A name with an uppercase placeholder, such as <c>tls-ID.crt</c>, declares
/// a family of keys.
/// </summary>
public sealed class CredentialKey<T>(string name, Lasts lifetime, Codec<T> codec)
    : StoredValue(name, StoredOn.Credentials, lifetime)
{
    public Codec<T> Codec => codec;

    string Prefix => Name[..Name.AsSpan().IndexOfAnyInRange('A', 'Z')];

    string Suffix => Name[(Name.AsSpan().LastIndexOfAnyInRange('A', 'Z') + 1)..];

    /// <summary>Returns the key with the uppercase placeholder in its name, as in tls-ID.crt, filled in.</summary>
    public CredentialKey<T> For(string member) => new(Prefix + member + Suffix, Lifetime, codec);

    /// <summary>Returns the part of a key that fills this name's placeholder; null if the key does not match.</summary>
    public string? MemberOf(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith(Suffix, StringComparison.Ordinal)
            ? key[Prefix.Length..^Suffix.Length]
            : null;

    /// <summary>Reads the key's value from the Secret. An empty value counts as missing.</summary>
    public T? Read(V1Secret? secret) => codec.Read(Credentials.Read(secret, Name));

    /// <summary>Decodes only the first line with this prefix, as the ACL file can be large and is read often.</summary>
    public T? ReadLine(V1Secret? secret, string start)
    {
        ReadOnlySpan<byte> text = secret?.Data?.GetValueOrDefault(Name);
        var wanted = Encoding.UTF8.GetBytes(start);
        foreach (var line in text.Split((byte)'\n'))
        {
            if (text[line].StartsWith(wanted))
            {
                return codec.Parse(Encoding.UTF8.GetString(text[line]));
            }
        }

        return default;
    }

    /// <summary>Adds the key to the data of a new Secret, unless there is nothing to store.</summary>
    public void Write(SortedDictionary<string, byte[]> data, T? value)
    {
        if (codec.Write(value) is { } text)
        {
            data[Name] = Encoding.UTF8.GetBytes(text);
        }
    }
}
