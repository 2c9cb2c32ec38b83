namespace Slotwise.Redis;

/// <summary>The <c>name:value</c> lines of INFO, searched on demand because callers need few of them.</summary>
readonly struct InfoFields(ReadOnlyMemory<byte> text)
{
    public ReadOnlySpan<byte> Text => text.Span;

    public string? Find(string name) => TryFind(name, out var value) ? Encoding.UTF8.GetString(value) : null;

    public long? FindNumber(string name) => TryFind(name, out var value) && RespNumber.TryParseInteger(value, out var number) ? number : null;

    public bool IsSet(string name) => FindNumber(name) == 1;

    /// <summary>Compares a field without allocating a string, as a reconcile checks roles many times.</summary>
    public bool Has(string name, ReadOnlySpan<byte> value) => TryFind(name, out var found) && found.SequenceEqual(value);

    bool TryFind(string name, out ReadOnlySpan<byte> value)
    {
        Span<byte> start = stackalloc byte[name.Length + 1];
        Encoding.ASCII.GetBytes(name, start);
        start[^1] = (byte)':';
        var all = text.Span;
        for (var from = 0; ;)
        {
            var at = all[from..].IndexOf(start);
            if (at < 0)
            {
                value = default;
                return false;
            }

            at += from;
            from = at + start.Length;
            if (at == 0 || all[at - 1] == (byte)'\n')
            {
                var length = all[from..].IndexOf((byte)'\n');
                value = (length < 0 ? all[from..] : all.Slice(from, length)).TrimEnd((byte)'\r');
                return true;
            }
        }
    }
}
