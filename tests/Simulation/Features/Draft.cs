using System.Text.Json.Nodes;
using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Features;

/// <summary>A scenario to which features are being added. Fields are JSON with ' for ".</summary>
sealed class Draft(Scenario world, Random random)
{
    readonly List<Appointed> _incidents = [.. world.Incidents];
    JsonObject _first = [];

    public Shape Shape { get; set; } = world.Shape;

    public bool OneIn(int cases) => random.Next(cases) == 0;

    public T Pick<T>(params ReadOnlySpan<T> values) => values[random.Next(values.Length)];

    public TimeSpan Seconds(int least, int most) => TimeSpan.FromMilliseconds(random.Next(least * 1000, most * 1000));

    /// <summary>Shortly before another incident, so that they meet.</summary>
    public TimeSpan Beside() => (_incidents[random.Next(_incidents.Count)].At - Seconds(-2, 12)).Duration();

    public void Add(TimeSpan at, Incident what) => _incidents.Add(new Appointed(at, what));

    public void Change(TimeSpan at, string fields) =>
        Add(at, new ResourceChange(new JsonObject { ["spec"] = Parse(fields) }.ToJsonString()));

    /// <summary>The cluster is created with these fields.</summary>
    public void Begin(string fields) => _first = Fields.Merge(_first, Parse(fields));

    /// <returns>When the fields are set.</returns>
    public TimeSpan BeginOrChange(string fields)
    {
        if (OneIn(2))
        {
            Begin(fields);
            return TimeSpan.Zero;
        }

        var at = Beside();
        Change(at, fields);
        return at;
    }

    /// <summary>In half of the cases, one more fault follows this moment.</summary>
    public void Disturb(TimeSpan at)
    {
        var master = new Target(random.Next(Shape.Shards), 'm');
        var fault = Pick<Incident>(
            new WorkerLoss(OneIn(2)),
            new OperatorCrash(Seconds(0, 10)),
            new ProcessKill(master),
            new PodDeletion(master, IsForced: false));
        if (OneIn(2))
        {
            Add(at + Seconds(0, 12), fault);
        }
    }

    public Scenario Finish(ulong seed) =>
        new(seed, Shape with { Features = _first.ToJsonString() }, [.. _incidents.OrderBy(incident => incident.At)]);

    public static JsonObject Parse(string fields) => JsonNode.Parse($"{{{fields.Replace('\'', '"')}}}")!.AsObject();
}
