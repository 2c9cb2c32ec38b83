using System.Text.Json.Nodes;
using Slotwise.Entities.Tests;

namespace Slotwise.Tools.Tests.Backups;

[Trait("Needs", "Linux")]
public sealed class HistoryCommandTests
{
    [Fact]
    public async Task A_list_has_ranges_and_flushes_and_its_released_JSON_only_backups()
    {
        var store = Path.Combine(Repository.Root, "tests/Data.Tests/History/Format1");

        var text = await SlotwiseProcess.RunAsync("backup", "list", store);
        var backups = await SlotwiseProcess.RunAsync("backup", "list", store, "-o", "json");
        var history = await SlotwiseProcess.RunAsync("backup", "list", store, "--history", "-o", "json");

        Assert.Matches(@"(?s)^History orders-\w+ in shop, encrypted\n  range .*gap .*undo with --time", text.Output);
        Assert.Empty(JsonNode.Parse(backups.Output)!.AsArray());
        Assert.NotNull(JsonNode.Parse(history.Output)![0]!["flushes"]![0]!["before"]);
    }

    [Theory]
    [InlineData("job archiver 1234", "use spec.backup.continuous")]
    [InlineData("job", "use slotwise backup")]
    public async Task The_archiver_and_the_Jobs_run_only_in_their_pods(string arguments, string words) =>
        Assert.Contains(words, (await SlotwiseProcess.RunAsync(arguments.Split(' '))).Errors);

    [Fact]
    public async Task A_time_without_a_zone_is_refused_before_Kubernetes_is_asked()
    {
        var result = await SlotwiseProcess.RunAsync("restore", "orders", "--time", "2027-01-12T09:41:07");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("has no time zone: write 2027-01-12T09:41:07Z", result.Errors);
    }
}
