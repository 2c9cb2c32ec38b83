using System.Globalization;
using System.Text.Json.Nodes;

namespace Slotwise.EndToEnd.Monitoring;

/// <summary>How a panel shows values: the units, mappings and thresholds of its <c>fieldConfig</c>.</summary>
/// <param name="panel">The panel.</param>
/// <param name="field">The column of a table, whose overrides count.</param>
sealed class FieldStyle(JsonNode panel, string? field = null)
{
    public const string TextColor = "#ccccdc";

    public JsonNode? this[string property] =>
        panel["fieldConfig"]!["overrides"]!.AsArray()
            .Where(rule => (string?)rule!["matcher"]!["options"] == field)
            .SelectMany(rule => rule!["properties"]!.AsArray())
            .FirstOrDefault(setting => (string?)setting!["id"] == property)?["value"]
        ?? panel["fieldConfig"]!["defaults"]![property];

    public string TextOf(double value) => (string?)Mapping(value)?["text"] ?? (string?)this["unit"] switch
    {
        "none" => value.ToString("0.##", CultureInfo.InvariantCulture),
        "short" => Scale(value, 1000, "", "K", "Mil"),
        "ops" => Scale(value, 1000, "ops/s", "K ops/s"),
        "reqps" => Scale(value, 1000, "req/s", "K req/s"),
        "bytes" => Scale(value, 1024, "B", "KiB", "MiB", "GiB"),
        "binBps" => Scale(value, 1024, "B/s", "KiB/s", "MiB/s"),
        "percentunit" => Scale(value * 100, 1000, "%"),
        "s" => value == 0 ? "0 s" : Scale(value * 1e6, 1000, "µs", "ms", "s"),
        var unit => throw new NotSupportedException($"the pictures lack the unit {unit}: add it here"),
    };

    public string ColorOf(double value) =>
        (string?)(Mapping(value) ?? this["thresholds"]?["steps"]!.AsArray().Last(step => ((double?)step!["value"] ?? value) <= value))?["color"] switch
        {
            "green" => "#73bf69",
            "yellow" => "#fade2a",
            "orange" => "#ff9830",
            "red" => "#f2495c",
            _ => TextColor,
        };

    static string Scale(double value, double step, params ReadOnlySpan<string> units) => value >= step && units.Length > 1
        ? Scale(value / step, step, units[1..])
        : $"{value.ToString(value < 10 ? "0.##" : "0", CultureInfo.InvariantCulture)} {units[0]}".TrimEnd();

    JsonNode? Mapping(double value) => this["mappings"]?[0]!["options"]![value.ToString(CultureInfo.InvariantCulture)];
}
