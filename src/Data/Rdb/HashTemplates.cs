namespace Slotwise.Data.Rdb;

/// <summary>
/// Reads Redis 8.10 hashes that share their field names through a template. An RDB file lists each template once, under
/// a number. A DUMP payload has the names inline, before the values.
/// </summary>
sealed class HashTemplates(RdbInput input)
{
    const byte PackedNames = 0;
    const byte PlainNames = 1;

    /// <summary>The estimated memory overhead of each buffered hash template or field name, in bytes.</summary>
    const int Overhead = 64;

    readonly Dictionary<ulong, List<ReadOnlyMemory<byte>>> _byNumber = [];
    long _bufferedBytes;

    public bool AreDefined => _byNumber.Count > 0;

    public void ReadDefinition()
    {
        var number = input.ReadNumber();
        var names = Buffer(ReadPlainNames(), RdbInput.MaxBuffered - _bufferedBytes);
        _byNumber[number] = names;
        _bufferedBytes += Overhead + names.Sum(name => name.Length + Overhead);
    }

    /// <summary>Reads the field names and values of a hash that is stored with a template of field names.</summary>
    /// <returns>The fields. If a value is null, the caller must read it as the input's next string.</returns>
    public IEnumerable<(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte>? Value)> ReadFields(RdbType type)
    {
        var (names, pack) = ReadStart(type);
        return Pair(names, pack);
    }

    public void Skip(RdbType type)
    {
        var (names, pack) = ReadStart(type);
        SkipValues(pack is null ? names.Count : 0);
    }

    /// <summary>Reads a hash whose field names come from a template, and writes it as an ordinary RDB hash.</summary>
    public void Expand(RdbType type, Stream to)
    {
        input.Echo = null;
        var (names, pack) = ReadStart(type);
        to.WriteNumber((ulong)names.Count);
        foreach (var (name, value) in Pair(names, pack))
        {
            to.WriteString(name.Span);
            if (value is { } packed)
            {
                to.WriteString(packed.Span);
                continue;
            }

            input.Echo = to;
            input.SkipString();
            input.Echo = null;
        }
    }

    /// <summary>Copies a hash that refers to an RDB template by number, inlining its field names as in DUMP.</summary>
    public void Inline(RdbType type, Stream to)
    {
        input.Echo = null;
        var (names, pack) = ReadStart(type);
        to.WriteByte(PlainNames);
        to.WriteNumber((ulong)names.Count);
        names.ForEach(name => to.WriteString(name.Span));
        if (pack is not null)
        {
            to.WriteString(pack);
            return;
        }

        input.Echo = to;
        SkipValues(names.Count);
    }

    static IEnumerable<(ReadOnlyMemory<byte>, ReadOnlyMemory<byte>?)> Pair(
        List<ReadOnlyMemory<byte>> names, byte[]? pack) => names.Zip(pack is null
            ? new ReadOnlyMemory<byte>?[names.Count]
            : Listpack.Entries(pack).Skip(1).Select(value => (ReadOnlyMemory<byte>?)value));

    static TransferException Damaged() => TransferException.Damaged("has a hash that does not fit its template");

    /// <summary>
    /// Reads a template hash's field names, and its values if they are in a listpack, whose first entry is the template
    /// number.
    /// </summary>
    (List<ReadOnlyMemory<byte>> Names, byte[]? Pack) ReadStart(RdbType type)
    {
        if (type is RdbType.TemplateArray or RdbType.TemplateArrayByNumber)
        {
            return (type == RdbType.TemplateArray ? ReadOwnNames() : Find(input.ReadNumber()), null);
        }

        var names = type == RdbType.TemplateListpack ? ReadOwnNames() : null;
        var pack = BackLengths.ReadListpack(input);
        var entries = Listpack.Entries(pack);
        names ??= ulong.TryParse(entries.FirstOrDefault().Span, out var number) ? Find(number) : throw Damaged();
        return entries.Count() == names.Count + 1 ? (names, pack) : throw Damaged();
    }

    List<ReadOnlyMemory<byte>> Find(ulong number) => _byNumber.GetValueOrDefault(number) ?? throw Damaged();

    List<ReadOnlyMemory<byte>> ReadOwnNames() => input.ReadNumber() switch
    {
        PackedNames => Buffer(Listpack.Entries(BackLengths.ReadListpack(input)), RdbInput.MaxBuffered),
        PlainNames => Buffer(ReadPlainNames(), RdbInput.MaxBuffered),
        var form => throw input.Unsupported($"a hash template of the form {form}"),
    };

    IEnumerable<ReadOnlyMemory<byte>> ReadPlainNames()
    {
        for (var left = input.ReadNumber(); left > 0; left--)
        {
            yield return ReadString();
        }
    }

    List<ReadOnlyMemory<byte>> Buffer(IEnumerable<ReadOnlyMemory<byte>> names, long budget)
    {
        var held = new List<ReadOnlyMemory<byte>>();
        foreach (var name in names)
        {
            budget -= name.Length + Overhead;
            if (budget < 0)
            {
                throw input.Unsupported($"over {ByteText.Of(RdbInput.MaxBuffered)} of hash templates");
            }

            held.Add(name);
        }

        return held is [] ? throw Damaged() : held;
    }

    void SkipValues(int count)
    {
        for (; count > 0; count--)
        {
            input.SkipString();
        }
    }

    byte[] ReadString() => input.ReadString(new MemoryStream()).ToArray();
}
