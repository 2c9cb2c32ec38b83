using System.Text.Json.Nodes;
using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Features;

/// <summary>The fields and annotations that a scenario sets, such as <c>spec.backup.keep.last</c>.</summary>
static class DrawnFields
{
    public static IEnumerable<string> Of(Scenario scenario) => scenario.Incidents
        .SelectMany(incident => Of(incident.What))
        .Concat(Below("spec", JsonNode.Parse(scenario.Shape.Features ?? "{}")))
        .Distinct();

    static IEnumerable<string> Of(Incident incident) => incident switch
    {
        ResourceChange change when JsonNode.Parse(change.Patch) is { } patch =>
        [
            .. Below("spec", patch["spec"]),
            .. patch["metadata"]?["annotations"]?.AsObject().Select(note => note.Key) ?? [],
        ],
        UserAnswer answer => [$"slotwise.dev/{answer.Annotation}"],
        RestoreRequest request => Below("RedisRestore", JsonNode.Parse(request.Spec)),
        BackupRequest { IsPinned: true } => ["RedisBackup.cluster", "RedisBackup.pinned"],
        BackupRequest => ["RedisBackup.cluster"],
        _ => [],
    };

    static IEnumerable<string> Below(string path, JsonNode? node) => node switch
    {
        JsonObject fields => fields.Where(field => field.Value is not null)
            .SelectMany(field => Below($"{path}.{field.Key}", field.Value).Prepend($"{path}.{field.Key}")),
        JsonArray items => items.SelectMany(item => Below(path, item)),
        _ => [],
    };
}
