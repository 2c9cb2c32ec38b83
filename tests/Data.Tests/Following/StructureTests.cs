using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.Data.Tests.Following;

/// <summary>What keeps the follower readable, and lets a simulation run it.</summary>
public sealed class StructureTests
{
    [Theory]
    [InlineData("Sources", @"Data\.Following")]
    [InlineData(
        "Following/Translating", @"Data\.(Following\.(?!Translating)|Servers)|IPlatform|Token|Source(Log|Master)")]
    [InlineData("Following/Applying", @"Data\.(Following\.(State|Feeds|Switching)|Sources)")]
    [InlineData("Following/State", @"Following\.(Feeds|Switching)")]
    [InlineData("Following/Feeds", @"Following\.Switching")]
    [InlineData("Following/Switching", @"Following\.Feeds")]
    public void The_parts_know_each_other_in_one_direction(string folder, string forbidden) =>
        Assert.Empty(Find(folder, forbidden));

    [Theory]
    [InlineData("Sources")]
    [InlineData("Servers")]
    [InlineData("Following")]
    public void Clock_and_connections_are_passed_in_and_no_setter_is_public(string folder) => Assert.Empty(Find(
        folder, @"UtcNow|Stopwatch|Task\.Delay|WaitOne|SystemPlatform|RedisConnection\.Connect|public .* get; set;"));

    static IEnumerable<string> Find(string folder, string pattern) =>
        from file in Directory.GetFiles(
            Path.Combine(Repository.Root, "src/Data", folder), "*.cs", SearchOption.AllDirectories)
        from line in File.ReadLines(file)
        where Regex.IsMatch(line, pattern)
        select $"{Path.GetFileName(file)}: {line}";
}
