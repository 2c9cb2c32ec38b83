using System.Text.Json;
using Slotwise.Data.Comparing;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Following;

static class CompareCommand
{
    const int Differs = 2;

    public static Command Build()
    {
        var name = new Argument<string>("NAME") { Description = "A RedisCluster with spec.follow" };
        var sample =
            new Option<int?>("--sample") { Description = "Compare only N random keys of each side", HelpName = "N" };
        var database = new Option<int?>("--database")
        {
            Description = "The source's database [default: that of spec.follow]",
            HelpName = "N",
        };
        var keys = new Option<string[]>("--keys")
        {
            Description = "Compare only keys that match. May be given several times [default: spec.follow.keys]",
            HelpName = "PATTERN",
        };
        var output = JsonOutput.NewOption();
        var where = new LiveOptions();
        var command =
            new Command("compare", "Compares a cluster with its source. Exit code 0: equal; 2: not; 1: failed")
        {
            name, sample.Within(1, 10_000_000), database.Within(0, int.MaxValue, "0 or more"), keys,
            output,
        };
        where.AddTo(command);
        command.SetAction(async (result, token) =>
        {
            var patterns = CheckPatterns(result.GetValue(keys));
            await using var live = where.Open(result, result.GetRequiredValue(name));
            var cluster = await live.ReadResourceAsync(token);
            var key = live.Name with { Name = FollowerObjects.NameOf(live.Name.Name) };
            if (cluster.Spec.Follow is null || await live.Api.FindAsync<V1Deployment>(key, token) is not { } follower)
            {
                throw new UserErrorException($"{live.Name.Name} has no follower: set spec.follow, and wait for Ready");
            }

            using var api = live.Api.OpenForWriting();
            string[] arguments = result.GetValue(sample) is { } count ? ["compare", $"--sample={count}"] : ["compare"];
            if (result.GetValue(database) is not null || patterns is not null)
            {
                cluster = WithChoice(cluster, result.GetValue(database), patterns);
                arguments = [.. arguments, "--check-choice"];
            }

            var image = follower.Spec!.Template.Spec!.Containers[0].Image!;
            var answer = await SourcePod.RunAsync(api, cluster, image, arguments, token);
            var found = answer.Comparison ?? throw new UserErrorException(answer.Failure!.Message);
            result.InvocationConfiguration.Output.WriteLine(result.GetValue(output) == "json"
                ? JsonSerializer.Serialize(found, AnswerJson.Default.ComparisonResult)
                : TextLayout.Fit(Describe(found, isSample: result.GetValue(sample) is not null)));
            return found is { Differences: [], Unproven: [] } ? 0 : Differs;
        });
        return command;
    }

    /// <summary>Validates the number and length of the <c>--keys</c> patterns. Null if none was given.</summary>
    static string[]? CheckPatterns(string[]? patterns) => patterns switch
    {
        null or [] => null,
        { Length: <= KeyChoice.MaxPatterns }
            when patterns.All(pattern => pattern.Length is > 0 and <= KeyChoice.MaxPatternLength) => patterns,
        _ => throw new UserErrorException(
            $"--keys: give at most {KeyChoice.MaxPatterns} patterns of 1 to {KeyChoice.MaxPatternLength} characters"),
    };

    static RedisCluster WithChoice(RedisCluster cluster, int? database, string[]? patterns)
    {
        var follow = cluster.Spec.Follow!;
        var chosen = follow with { Database = database ?? follow.Database, Keys = patterns ?? follow.Keys };
        return cluster with { Spec = cluster.Spec with { Follow = chosen } };
    }

    static string[] DescribeLeftBehind(long? count) => count is { } left
        ? [$"{Plural.WithSeparators(left, "key stays", "keys stay")} behind with this choice, without being compared."]
        : [];

    static string Describe(ComparisonResult found, bool isSample) => string.Join('\n',
    [
        .. found.Differences.Select(one => $"{one.Key}: {one.What}"),
        .. found.Unproven.Select(key => $"{key}: not proven, as it changed between all reads"),
        $"{Plural.WithSeparators(found.Keys, "key of the source was", "keys of the source were")} compared: "
        + (found is { Differences: [], Unproven: [] }
            ? "both sides have the same keys, values and TTLs"
                + (isSample ? " in this sample. Other keys were not compared." : ".")
            : $"{found.Differences.Count:N0} differ, and {found.Unproven.Count:N0} are not proven"
                + (found.IsCutShort ? ". There are more." : ".")),
        .. DescribeLeftBehind(found.LeftBehind),
    ]);
}
