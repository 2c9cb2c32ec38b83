namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Converts values of directives to text in redis.conf, and back. A value is what CONFIG SET takes: one text, or for a
/// directive with several arguments its words, separated by single spaces. Text that needs no quotes gets none, so
/// files and pod templates of earlier releases stay as they are.
/// </summary>
public static class ConfigSyntax
{
    /// <summary>
    /// Directives with several arguments. Redis 7.0 reads these only as separate words. Later servers also split a
    /// quoted text, so directives that they add need not be listed here.
    /// </summary>
    static readonly SortedSet<string> ListDirectives = new(StringComparer.Ordinal)
    {
        "client-output-buffer-limit", "latency-tracking-info-percentiles", "oom-score-adj-values", "save",
        "shutdown-on-sigint", "shutdown-on-sigterm",
    };

    /// <summary>Whether the directive takes several arguments, so that its value is a list of words.</summary>
    public static bool IsList(string name) => ListDirectives.Contains(name);

    /// <summary>
    /// Parses a directive's text into its value. As in redis.conf, quotes around the entire text are removed. Any other
    /// text is the value itself, even if a server could not parse it: earlier releases did not quote values with
    /// spaces.
    /// </summary>
    public static string Read(string name, string text)
    {
        var words = Split(text);
        if (IsList(name))
        {
            words ??= [.. text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)];
            var value = string.Join(' ', words);
            return name == OutputBufferLimits.Directive ? OutputBufferLimits.WithDefaults(value) : value;
        }

        return text.Length > 0 && text[0] is '"' or '\'' && words is [var word] ? word : text;
    }

    /// <summary>Formats a value for redis.conf, so that every server version parses it correctly.</summary>
    public static string Write(string name, string value) =>
        IsList(name) && value.Length > 0 ? string.Join(' ', value.Split(' ').Select(Quote)) : Quote(value);

    static string Quote(string word) =>
        word.Length == 0 || word.Any(NeedsQuotes) ? $"\"{string.Concat(word.Select(Escape))}\"" : word;

    static bool NeedsQuotes(char character) =>
        character is '"' or '\'' || char.IsWhiteSpace(character) || char.IsControl(character);

    static string Escape(char character) => character switch
    {
        '"' or '\\' => $"\\{character}",
        < ' ' or '\x7f' => string.Create(CultureInfo.InvariantCulture, $"\\x{(int)character:x2}"),
        _ => character.ToString(),
    };

    /// <summary>
    /// Splits a line as servers do (<c>sdssplitargs</c>); null if its quotes are unbalanced, which a server rejects.
    /// </summary>
    static List<string>? Split(string text)
    {
        var line = Encoding.UTF8.GetBytes(text);
        var words = new List<string>();
        for (var at = 0; ;)
        {
            while (at < line.Length && IsSpace(line[at]))
            {
                at++;
            }

            if (at == line.Length)
            {
                return words;
            }

            if (ReadWord(line, ref at) is not { } word)
            {
                return null;
            }

            words.Add(word);
        }
    }

    static string? ReadWord(byte[] line, ref int at)
    {
        var word = new List<byte>(line.Length - at);
        while (at < line.Length && line[at] is not ((byte)' ' or (byte)'\t' or (byte)'\n' or (byte)'\r'))
        {
            if (line[at] is var quote and ((byte)'"' or (byte)'\''))
            {
                // Skip the opening quote. The closing one must also be the end of the word.
                at++;
                return ReadQuoted(line, quote, word, ref at) && (at == line.Length || IsSpace(line[at]))
                    ? Encoding.UTF8.GetString([.. word])
                    : null;
            }

            word.Add(line[at++]);
        }

        return Encoding.UTF8.GetString([.. word]);
    }

    /// <summary>Reads up to the closing quote; false where there is none.</summary>
    static bool ReadQuoted(byte[] line, byte quote, List<byte> word, ref int at)
    {
        for (; at < line.Length; at++)
        {
            if (line[at] == quote)
            {
                at++;
                return true;
            }

            if (line[at] != '\\' || at + 1 == line.Length || (quote == '\'' && line[at + 1] != '\''))
            {
                word.Add(line[at]);
            }
            else if (line.AsSpan(at + 1) is [(byte)'x', var high, var low, ..] && IsHexDigit(high) && IsHexDigit(low))
            {
                word.Add(byte.Parse([high, low], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));
                at += 3;
            }
            else
            {
                word.Add(line[++at] switch
                {
                    (byte)'n' when quote == '"' => (byte)'\n',
                    (byte)'r' when quote == '"' => (byte)'\r',
                    (byte)'t' when quote == '"' => (byte)'\t',
                    (byte)'b' when quote == '"' => (byte)'\b',
                    (byte)'a' when quote == '"' => (byte)'\a',
                    var character => character,
                });
            }
        }

        return false;
    }

    static bool IsHexDigit(byte character) => char.IsAsciiHexDigit((char)character);

    static bool IsSpace(byte character) => character is (byte)' ' or (>= (byte)'\t' and <= (byte)'\r');
}

/// <summary>
/// Handles <c>client-output-buffer-limit</c>. A server changes only the client classes that the value names. Without a
/// limit for every class, servers that were started at different times would differ.
/// </summary>
static class OutputBufferLimits
{
    public const string Directive = "client-output-buffer-limit";

    /// <summary>
    /// Redis' default <c>client-output-buffer-limit</c> for each client class, the same in all versions. Servers write
    /// <c>slave</c> for a replica.
    /// </summary>
    static readonly (string Class, string Limits)[] Defaults =
        [("normal", "0 0 0"), ("replica", "256mb 64mb 60"), ("pubsub", "32mb 8mb 60")];

    /// <summary>Adds the defaults of the missing classes. An invalid value is returned unchanged.</summary>
    public static string WithDefaults(string value)
    {
        var groups = value.Split(' ').Chunk(4).ToList();
        if (groups.Exists(group => group.Length < 4 || !Defaults.Any(known => known.Class == ClassOf(group))))
        {
            return value;
        }

        // If client-output-buffer-limit names a client class several times, the last one wins.
        var limits = from known in Defaults
                     let given = groups.FindLast(words => ClassOf(words) == known.Class)
                     select $"{known.Class} {(given is null ? known.Limits : string.Join(' ', given[1..]))}";
        return string.Join(' ', limits);
    }

    /// <summary>Whether a value from the spec has limits for the replica class.</summary>
    public static bool HasReplicaClass(string text) =>
        text.Contains("replica", StringComparison.OrdinalIgnoreCase)
        || text.Contains("slave", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns a <c>client-output-buffer-limit</c> value with the limits of its replica class replaced. An invalid
    /// value is returned unchanged.
    /// </summary>
    public static string WithReplicas(string value, string limits) =>
        HasReplicaClass(value) ? WithDefaults($"{value} replica {limits}") : value;

    /// <summary>Returns the hard limit of subscribers in bytes; 0 for none, and null if the value is invalid.</summary>
    /// <param name="value">The value in the spec; null for the default.</param>
    public static long? OfSubscribers(string? value) =>
        WithDefaults(value ?? $"normal {Defaults[0].Limits}").Split(' ') is [.., "pubsub", var hard, _, _]
            ? DirectiveValues.ParseBytes(hard)
            : null;

    static string ClassOf(string[] group) => group[0].ToLowerInvariant() switch
    {
        "slave" => "replica",
        var name => name,
    };
}
