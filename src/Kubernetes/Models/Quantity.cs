using System.Globalization;

namespace Slotwise.Kubernetes.Models;

/// <summary>
/// An amount of a resource such as <c>500m</c> or <c>2Gi</c>. The text is kept as it was written, but the amounts are
/// compared: the API server may write <c>1000m</c> back as <c>1</c>.
/// </summary>
[JsonConverter(typeof(QuantityConverter))]
public readonly record struct Quantity : IComparable<Quantity>
{
    /// <summary>Describes a valid quantity in error messages. It is also part of a pattern in the CRDs.</summary>
    public const string Expected = "a quantity such as 500m or 512Mi: write 2Gi, not 2GB";

    /// <summary>The regular expression for what Kubernetes accepts, without negative amounts.</summary>
    public const string Pattern = @"^[+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$";

    static readonly (string Suffix, decimal Factor)[] Suffixes =
    [
        ("Ki", 1024m), ("Mi", 1048576m), ("Gi", 1073741824m), ("Ti", 1099511627776m), ("Pi", 1125899906842624m), ("Ei", 1152921504606846976m),
        ("n", 0.000000001m), ("u", 0.000001m), ("m", 0.001m), ("k", 1000m), ("M", 1000000m), ("G", 1000000000m), ("T", 1000000000000m),
        ("P", 1000000000000000m), ("E", 1000000000000000000m),
    ];

    readonly string? _text;

    /// <exception cref="FormatException">The text is not a quantity.</exception>
    public Quantity(string text)
    {
        if (!TryReadAmount(text, out var amount))
        {
            throw new FormatException($"\"{text}\" is not a quantity such as 500m, 1.5 or 2Gi");
        }

        _text = text;
        Amount = amount;
    }

    /// <summary>The amount in cores or bytes, or a plain count.</summary>
    public decimal Amount { get; }

    public static implicit operator Quantity(string text) => new(text);

    public static bool operator <(Quantity left, Quantity right) => left.Amount < right.Amount;

    public static bool operator <=(Quantity left, Quantity right) => left.Amount <= right.Amount;

    public static bool operator >(Quantity left, Quantity right) => left.Amount > right.Amount;

    public static bool operator >=(Quantity left, Quantity right) => left.Amount >= right.Amount;

    public static bool TryParse(string? text, out Quantity quantity)
    {
        quantity = TryReadAmount(text, out _) ? new Quantity(text!) : default;
        return quantity._text is not null;
    }

    public int CompareTo(Quantity other) => Amount.CompareTo(other.Amount);

    public bool Equals(Quantity other) => Amount == other.Amount;

    public override int GetHashCode() => Amount.GetHashCode();

    public override string ToString() => _text ?? Amount.ToString(CultureInfo.InvariantCulture);

    static bool TryReadAmount(string? text, out decimal amount)
    {
        amount = 0;
        if (string.IsNullOrEmpty(text))
        {
            return false;
        }

        var (suffix, factor) = Suffixes.FirstOrDefault(
            unit => text.EndsWith(unit.Suffix, StringComparison.Ordinal), (Suffix: "", Factor: 1m));
        var digits = text[..^suffix.Length];

        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (!digits.All(letter => char.IsAsciiDigit(letter) || letter is '.' or '+' or '-' or 'e' or 'E') || !double.TryParse(digits, Style, CultureInfo.InvariantCulture, out var size))
        {
            return false;
        }

        // Kubernetes limits larger amounts too.
        amount = Math.Abs(size) * (double)factor >= long.MaxValue ? Math.Sign(size) * (decimal)long.MaxValue : decimal.Parse(digits, Style, CultureInfo.InvariantCulture) * factor;
        return true;
    }
}

public sealed class QuantityConverter : JsonConverter<Quantity>
{
    public override Quantity Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var text = reader.TokenType == JsonTokenType.Number
            ? reader.GetDecimal().ToString(CultureInfo.InvariantCulture)
            : reader.GetString();
        return Quantity.TryParse(text, out var quantity)
            ? quantity
            : throw new InvalidQuantityException(text);
    }

    public override void Write(Utf8JsonWriter writer, Quantity value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
}

/// <summary>A JSON value is not a valid <see cref="Quantity"/>.</summary>
public sealed class InvalidQuantityException(string? text) : JsonException($"\"{text}\" is not {Quantity.Expected}");
