using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Formats;

/// <summary>
/// JSON properties and printed enum values follow their C# names, so a rename can change a stored format or an output.
/// <c>wire-names.txt</c> pins them, with a line for each type. It has no type names, as those may change freely.
/// </summary>
public sealed class WireNameTests
{
    const string Golden = "tests/Operator.Tests/Formats/wire-names.txt";

    static readonly string[] Projects = ["Data", "Entities", "Gateway", "Kubernetes", "Reconcilers", "Redis", "Tools"];

    /// <summary>The enums that reach a status, a metric, a log field or a store as text, but not as JSON.</summary>
    static readonly Type[] PrintedEnums =
    [
        typeof(Data.Failure),
        typeof(Data.Catalogue.Verification),
        typeof(Reconcilers.Objects.ModuleStage),
        typeof(Reconcilers.State.Intervention),
        typeof(Reconcilers.State.SlotOperationKind),
        typeof(Reconcilers.State.StartDecision),
        typeof(Reconcilers.Steps.ActionKind),
        typeof(Reconcilers.Steps.StepResult),
        typeof(Redis.FollowPhase),
        typeof(Redis.RestoreStage),
        typeof(Tools.Doctor.Diagnosis.Urgency),
        typeof(Tools.Load.Verdict),
    ];

    [Fact]
    public void Serialized_properties_and_printed_enum_values_keep_their_names()
    {
        var serialized =
            from project in Projects
            from type in Assembly.Load($"Slotwise.{project}").GetTypes()
            where type.IsSubclassOf(typeof(JsonSerializerContext))
            let context = type.GetProperty("Default")!.GetValue(null)
            from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            where property.PropertyType.IsAssignableTo(typeof(JsonTypeInfo))
            let info = (JsonTypeInfo)property.GetValue(context)!
            where info.Type.Namespace?.StartsWith("Slotwise", StringComparison.Ordinal) == true
            let names = NamesOf(info).ToList()
            where names.Count > 0
            select $"{project} JSON: {string.Join(' ', names)}";
        var printed = PrintedEnums.Select(type => $"Printed: {string.Join(' ', Enum.GetNames(type))}");
        var lines = serialized.Concat(printed).Distinct().Order(StringComparer.Ordinal).ToList();
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllLines(Path.Combine(Repository.Root, Golden), lines);
        }

        var pinned = Repository.Read(Golden).TrimEnd().Split('\n');
        var changes = pinned.Except(lines).Select(line => $"- {line}")
            .Concat(lines.Except(pinned).Select(line => $"+ {line}"))
            .ToList();
        Assert.True(
            changes.Count == 0,
            "These names have changed. Keep a renamed property's name with [JsonPropertyName]. "
            + $"If names were only added, run this test with UPDATE_GOLDEN=1.\n{string.Join('\n', changes)}");
    }

    static IEnumerable<string> NamesOf(JsonTypeInfo info) => info.Type.IsEnum
        ? Enum.GetValues(info.Type).Cast<object>().Select(value => JsonSerializer.Serialize(value, info))
        : info.Properties.Where(property => property.Get is not null || property.Set is not null)
            .Select(property => property.Name);
}
