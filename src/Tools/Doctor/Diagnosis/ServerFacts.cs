namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>The data that the doctor reads from a server beyond what a reconcile reads.</summary>
/// <param name="Info">INFO, with its statistics.</param>
public sealed record ServerFacts(RedisInfo Info)
{
    /// <summary>The server's INFO from at least a second earlier, to compute rates. Null if read only once.</summary>
    public RedisInfo? Earlier { get; init; }

    /// <summary>The server's settings (CONFIG GET). Some hold passwords: see <see cref="DirectiveSecrets"/>.</summary>
    public IReadOnlyDictionary<string, string> Config { get; init; } =
        new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Its ACL users; null if the operator may not list them, as in pods of its first release.</summary>
    public IReadOnlyList<AclUser>? Users { get; init; }

    /// <summary>How many keys a master holds in slots that it does not own, by slot.</summary>
    public IReadOnlyDictionary<int, long> ForeignKeys { get; init; } = new SortedDictionary<int, long>();

    /// <summary>Returns a numeric INFO field, or 0 if it is missing.</summary>
    public long Number(string field) => Read(Info, field);

    /// <summary>By how much a counter of INFO rose between the two readings.</summary>
    public long Increase(string field) => Earlier is null ? 0 : Math.Max(0, Number(field) - Read(Earlier, field));

    /// <summary>Parses the first number of a line such as <c>errorstat_MOVED:count=3</c>.</summary>
    static long Read(RedisInfo info, string field) =>
        long.TryParse(info[field]?.Split(',')[0].Split('=')[^1], CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;
}
