using Slotwise.Entities;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.Backups;

/// <summary>A RedisRestore of 09:41:07 in a cluster that has made the source, and remembers no restore.</summary>
public sealed class RepeatedRestoreTests
{
    const string Older = "orders-20270112-094107.900-0123456789abcdef01";
    const string Newer = "orders-20270112-094108.000-0123456789abcdef01";
    const string Second = "orders-0123456789abcdef01-20270112-094110-12345678";

    [Theory]
    [InlineData("backup before-sale", Older, "team", "^$")]
    [InlineData("id latest", Older, "team", "^$")]
    [InlineData("backup before-sale", Newer, "team", "is newer")]
    [InlineData("time latest", Second, "team", "is newer")]
    [InlineData("backup before-sale", Older, "argocd.argoproj.io/tracking-id", "deployment tool")]
    [InlineData("id latest", Older, "kustomize.toolkit.fluxcd.io/name", "deployment tool")]
    [InlineData("id before-loss", Older, "meta.helm.sh/release-name", "deployment tool")]
    [InlineData($"id {Older}", Older, "meta.helm.sh/release-name", "^$")]
    [InlineData("time 2027-01-12T09:41:10Z", Second, "argocd.argoproj.io/tracking-id", "^$")]
    public void It_asks_if_the_same_manifest_may_have_led_an_earlier_cluster_to_another_source(
        string from, string source, string annotation, string doubt)
    {
        var restore = new RedisRestore
        {
            Metadata = new()
            {
                CreationTimestamp = new DateTimeOffset(2027, 1, 12, 9, 41, 7, TimeSpan.Zero),
                Annotations = new Dictionary<string, string> { [annotation] = "shop" },
            },
            Spec = new()
            {
                Cluster = "orders",
                From = new() { Backup = Field("backup"), Id = Field("id"), Time = Field("time") },
            },
        };

        Assert.Matches(doubt, RepeatedRestore.FindDoubt(restore, source, isOwn: true, done: null) ?? "");

        string? Field(string name) => from.Split(' ') is [var field, var value] && field == name ? value : null;
    }
}
