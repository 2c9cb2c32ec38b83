using System.Text.Json;
using Slotwise.Entities.Json;

namespace Slotwise.Entities.Validation;

/// <summary>
/// Limits the parts of a spec that the operator reads many copies of: the pod template in every StatefulSet, its labels
/// and annotations in every pod, and users and directives in every server's replies. This keeps one cluster from using
/// the memory that all others need.
/// </summary>
public static class SpecSizeLimits
{
    const int MaxBytes = 16 << 20;

    /// <summary>Limits the JSON values, as a template is compared and merged as a tree of objects.</summary>
    const int MaxValues = 20_000;

    /// <summary>The memory overhead of one JSON value, excluding its characters.</summary>
    const int BytesOfValue = 64;

    /// <summary>The size of one container's entry in a pod's status.</summary>
    const int BytesOfStatus = 512;

    /// <summary>How many StatefulSets one reconcile may write. Each write keeps several copies in memory.</summary>
    public static int MaxStatefulSetWrites(RedisClusterSpec spec) =>
        (int)Math.Max(1, (1 << 20) / (SizeOf(spec.PodTemplate) + SizeOf(SchedulingOf(spec))));

    internal static IEnumerable<FieldError> Check(RedisClusterSpec spec)
    {
        var (pods, template) = ((long)spec.Shards * spec.ServersPerShard, spec.PodTemplate);
        var scheduling = SchedulingOf(spec);
        var (inTemplate, inScheduling) = (CountValues(template), CountValues(scheduling));
        if (inTemplate + inScheduling > MaxValues)
        {
            yield return new(
                inTemplate > inScheduling ? "spec.podTemplate" : "spec.scheduling",
                $"{inTemplate + inScheduling} values",
                $"podTemplate and scheduling may have {MaxValues} together: move variables and files to a ConfigMap");
            yield break;
        }

        var podSpec = Member(template, "spec");
        var containers = CountItems(Member(podSpec, "containers")) + CountItems(Member(podSpec, "initContainers"));
        var inPod = SizeOf(Member(template, "metadata")) + (containers * BytesOfStatus);
        (string Field, long Bytes)[] parts =
        [
            ("spec.podTemplate", (spec.Shards * SizeOf(template)) + (pods * inPod)),
            ("spec.scheduling", spec.Shards * SizeOf(scheduling)),
            ("spec.users", 2 * pods * spec.Users.Sum(user => user.Rules.Length)),
            ("spec.config", 2 * pods * spec.Config.Sum(line => line.Key.Length + line.Value.ToString().Length)),
        ];
        if (parts.Sum(part => part.Bytes) is > MaxBytes and var total)
        {
            yield return new(
                parts.MaxBy(part => part.Bytes).Field,
                $"{total >> 10} KiB in {pods} pods",
                "podTemplate, scheduling, users and config are repeated in every shard or pod, and may come to "
                + $"{MaxBytes >> 10} KiB together: make this field smaller, or ask for fewer pods");
        }
    }

    static JsonElement? SchedulingOf(RedisClusterSpec spec) =>
        JsonSerializer.SerializeToElement(spec.Scheduling, RedisClusterJson.Default.RedisClusterScheduling);

    static JsonElement? Member(JsonElement? parent, string name) =>
        parent is { ValueKind: JsonValueKind.Object } fields && fields.TryGetProperty(name, out var value)
            ? value
            : null;

    static int CountItems(JsonElement? list) =>
        list?.ValueKind == JsonValueKind.Array ? list.Value.GetArrayLength() : 0;

    static long SizeOf(JsonElement? value) => value is { } given
        ? System.Runtime.InteropServices.JsonMarshal.GetRawUtf8Value(given).Length + (BytesOfValue * CountValues(given))
        : 0;

    static long CountValues(JsonElement? value) => value?.ValueKind switch
    {
        null => 0,
        JsonValueKind.Object => 1 + value.Value.EnumerateObject().Sum(field => CountValues(field.Value)),
        JsonValueKind.Array => 1 + value.Value.EnumerateArray().Sum(item => CountValues(item)),
        _ => 1,
    };
}
