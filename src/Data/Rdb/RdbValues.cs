namespace Slotwise.Data.Rdb;

/// <summary>Skips RDB values without decoding them.</summary>
static class RdbValues
{
    public static void Skip(RdbInput input, RdbType type)
    {
        switch (type)
        {
            case RdbType.Module:
                SkipModule(input);
                break;
            case RdbType.Stream1 or RdbType.Stream2 or RdbType.Stream3 or RdbType.Stream4 or RdbType.Stream5:
                RdbStreams.Read(input, type, type);
                break;
            case RdbType.Array:
                SkipArray(input);
                break;
            case >= RdbType.TemplateListpack and <= RdbType.TemplateArrayByNumber:
                input.Templates.Skip(type);
                break;
            case RdbType.ValkeyPathHash:
                SkipPaths(input);
                break;
            case RdbType.HashWithTtls or RdbType.SetWithTtls:
                input.ReadInt64();
                SkipElements(input, type);
                break;
            case RdbType.EarlyHashWithTtls:
                SkipElements(input, RdbType.HashWithTtls);
                break;
            case RdbType.HashListpackWithTtls or RdbType.SetListpackWithTtls:
                input.ReadInt64();
                BackLengths.SkipListpack(input);
                break;
            case RdbType.HashListpack or RdbType.SortedSetListpack or RdbType.SetListpack
                or RdbType.EarlyHashListpackWithTtls:
                BackLengths.SkipListpack(input);
                break;
            case RdbType.ListOfListpacks:
                SkipListNodes(input);
                break;
            case RdbType.Bitmap:
                input.SkipNumbers(1);
                input.SkipString();
                break;
            case (>= RdbType.List and <= RdbType.SortedSet) or RdbType.ListOfZiplists or RdbType.ValkeyHashWithTtls:
                SkipElements(input, type);
                break;
            default:
                input.SkipString();
                break;
        }
    }

    /// <returns>The id of the module's type.</returns>
    public static ulong SkipModule(RdbInput input)
    {
        var id = input.ReadNumber();
        for (ulong tag; (tag = input.ReadNumber()) != 0;)
        {
            switch (tag)
            {
                case 1 or 2:
                    input.ReadNumber();
                    break;
                case 3 or 4:
                    input.Take(tag == 3 ? sizeof(float) : sizeof(double));
                    break;
                case 5:
                    input.SkipString();
                    break;
                default:
                    throw input.Unsupported($"the tag {tag} in a module's value");
            }
        }

        return id;
    }

    /// <summary>Decodes a name such as <c>ReJSON-RL</c>: nine 6-bit characters, then a 10-bit version.</summary>
    public static string NameOfModule(ulong id) => string.Concat(Enumerable.Range(0, 9).Select(index =>
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"[(int)(id >> (58 - (6 * index))) & 63]));

    static void SkipElements(RdbInput input, RdbType type)
    {
        for (var left = input.ReadNumber(); left > 0; left--)
        {
            input.SkipNumbers(type is RdbType.HashWithTtls or RdbType.SetWithTtls ? 1 : 0);
            input.SkipString();
            if (type is RdbType.Hash or RdbType.HashWithTtls or RdbType.ValkeyHashWithTtls)
            {
                input.SkipString();
            }

            input.Take(type switch
            {
                RdbType.SortedSet or RdbType.ValkeyHashWithTtls => 8,

                // The three highest lengths stand for NaN and the infinities.
                RdbType.SortedSetWithTextScores => input.ReadByte() is < 253 and var digits ? digits : 0,
                _ => 0,
            });
        }
    }

    static void SkipListNodes(RdbInput input)
    {
        const int PackedNode = 2;
        for (var left = input.ReadNumber(); left > 0; left--)
        {
            if (input.ReadNumber() == PackedNode)
            {
                BackLengths.SkipListpack(input);
            }
            else
            {
                input.SkipString();
            }
        }
    }

    static void SkipPaths(RdbInput input)
    {
        for (var left = input.ReadNumber(); left > 0; left--)
        {
            input.SkipString();
            SkipElements(input, RdbType.Hash);
        }
    }

    static void SkipArray(RdbInput input)
    {
        var left = input.ReadNumber();
        var hasCursor = input.ReadNumber() != 0;
        for (input.SkipNumbers(hasCursor ? 1 : 0); left > 0; left--)
        {
            input.SkipNumbers(1);
            if (input.ReadNumber() is 1 or 2)
            {
                input.ReadInt64();
            }
            else
            {
                input.SkipString();
            }
        }
    }
}
