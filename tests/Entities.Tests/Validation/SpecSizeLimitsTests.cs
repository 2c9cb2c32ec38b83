using System.Text.Json;
using Slotwise.Entities.Validation;

namespace Slotwise.Entities.Tests.Validation;

/// <summary>What is repeated in every shard or pod has a limit that usual clusters do not come near.</summary>
public sealed class SpecSizeLimitsTests
{
    [Theory]
    [InlineData(500, 60, 20, null)]
    [InlineData(12, 10, 120_000, null)]
    [InlineData(14, 10, 120_000, "spec.podTemplate")]
    [InlineData(1, 6_000, 1, null)]
    [InlineData(1, 7_000, 1, "spec.podTemplate")]
    public void A_template_counts_for_every_shard(int shards, int variables, int length, string? refused)
    {
        var env = Enumerable.Range(0, variables).Select(index =>
            new { name = $"V{index}", value = new string('x', length) });
        var podTemplate =
            new { spec = new { containers = new[] { new { name = "sidecar", image = "busybox", env } } } };
        Assert.Equal(refused, FieldAtFault(new { shards, podTemplate }));
    }

    [Theory]
    [InlineData(20, null)]
    [InlineData(30, "spec.podTemplate")]
    public void Annotations_count_for_every_pod(int shards, string? refused)
    {
        var podTemplate = new { metadata = new { annotations = new { note = new string('x', 250_000) } } };
        Assert.Equal(refused, FieldAtFault(new { shards, podTemplate }));
    }

    [Theory]
    [InlineData(500, 100, null)]
    [InlineData(15, 4096, null)]
    [InlineData(17, 4096, "spec.users")]
    public void Rules_count_for_every_pod(int shards, int length, string? refused)
    {
        var users = from index in Enumerable.Range(0, 64)
                    let passwordSecrets = new[] { new { name = "password" } }
                    select new { name = $"user{index}", passwordSecrets, rules = "~" + new string('x', length - 1) };
        Assert.Equal(refused, FieldAtFault(new { shards, users }));
    }

    static string? FieldAtFault(object spec)
    {
        RedisClusterValidation.TryValidate(RuleCases.Resource("orders", JsonSerializer.Serialize(spec)),
            out var errors);
        return errors.SingleOrDefault()?.Field;
    }
}
