using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.Reconcilers.Tests;

/// <summary>Checks the layout of the source.</summary>
public sealed partial class SourceTests
{
    const int Width = 120;
    const int MaxFilesPerFolder = 31;

    static readonly string Source = Path.Combine(Repository.Root, "src", "Reconcilers");

    /// <summary>Each may use those before it, so that it can be read without those after it.</summary>
    static readonly string[] Order =
    [
        "Objects", "State", "Restores/Stages", "Following/Stages", "WriteAccess", "Masters", "Projection", "Steps",
        "Planning", "Migration", "Failover", "Fencing", "Memory", "Slots", "Forming", "Canaries", "Configuration",
        "Addresses", "Encryption", "Users", "Modules", "Access", "Rollout", "Volumes", "PodReplacement", "Balancing",
        "Scaling", "Autoscaling", "Restores", "Backups", "Following", "Provisioning", "Status", "Telemetry",
    ];

    [Fact]
    public void No_folder_uses_one_that_builds_on_it()
    {
        var folders = Directory.GetDirectories(Source)
            .Where(path => Directory.EnumerateFiles(path, "*.cs").Any())
            .Select(path => Path.GetFileName(path)!)
            .Concat(Order.Where(folder => folder.Contains('/', StringComparison.Ordinal)))
            .ToList();
        Assert.Equal(Order.Order(StringComparer.Ordinal), folders.Order(StringComparer.Ordinal));
        var circles =
            from folder in folders
            from file in FilesOf(folder)
            from used in FoldersUsedBy(File.ReadAllText(file))
            where Array.IndexOf(Order, used) > Array.IndexOf(Order, folder)
            // These two use each other, because a rolling update also replaces volumes.
            where (folder, used) != ("Rollout", "Volumes")
            select $"{folder}/{Path.GetFileName(file)} uses {used}";
        Assert.Empty(circles);
    }

    [Fact]
    public void No_folder_has_too_many_files()
    {
        var root = Path.GetDirectoryName(Source)!;
        var crowded =
            from file in Directory.GetFiles(root, "*.cs", SearchOption.AllDirectories)
            group file by Path.GetDirectoryName(Path.GetRelativePath(root, file)) into folder
            where folder.Count() > MaxFilesPerFolder
            select folder.Key;
        Assert.Empty(crowded);
    }

    [Theory]
    [InlineData("using Slotwise.Reconcilers.Status;", "Status")]
    [InlineData("using static Slotwise.Reconcilers.Status.Conditions;", "Status")]
    [InlineData("var type = Reconcilers.Status.Conditions.Ready;", "Status")]
    [InlineData("condition is { Type: Status.Conditions.Ready }", "Status")]
    [InlineData("using Slotwise.Reconcilers.Restores.Stages;", "Restores/Stages")]
    [InlineData("cluster.Status.Conditions.Count + Slots.Count", "")]
    public void Qualified_names_count_as_uses(string code, string folders) =>
        Assert.Equal(folders, string.Concat(FoldersUsedBy(code)));

    [Fact]
    public void No_two_types_of_the_product_have_one_name()
    {
        var twins =
            from file in Directory.GetFiles(Path.GetDirectoryName(Source)!, "*.cs", SearchOption.AllDirectories)
            from Match type in Declaration().Matches(File.ReadAllText(file))
            group Path.GetDirectoryName(file) by type.Groups[1].Value into places
            where places.Distinct().Count() > 1
            select places.Key;
        Assert.Empty(twins);
    }

    [Fact]
    public void Lines_fit_a_screen()
    {
        var tooLong =
            from file in Order.SelectMany(FilesOf).Concat(Directory.GetFiles(Source, "*.cs"))
            from line in File.ReadLines(file).Index()
            where line.Item.Length > Width
            select $"{Path.GetRelativePath(Source, file)}:{line.Index + 1}";
        Assert.Empty(tooLong);
    }

    [Fact]
    public void Usings_are_sorted_with_System_first()
    {
        var unsorted =
            from folder in (string[])["src", "tests", "bench", "tools", "samples"]
            from file in Directory.GetFiles(Path.Combine(Repository.Root, folder), "*.cs", SearchOption.AllDirectories)
            let names = File.ReadLines(file).TakeWhile(line => line.Split(' ') is ["using", _])
                .Select(line => line["using ".Length..^1])
                .ToList()
            let sorted = names.OrderBy(name => name.Split('.')[0] != "System")
                .ThenBy(name => name, StringComparer.OrdinalIgnoreCase)
            where !names.SequenceEqual(sorted)
            select file;
        Assert.Empty(unsorted);
    }

    /// <summary>Leaves out a subfolder that has its own place in the order.</summary>
    static IEnumerable<string> FilesOf(string folder) =>
        from file in Directory.GetFiles(Path.Combine(Source, folder), "*.cs", SearchOption.AllDirectories)
        let own = Path.GetRelativePath(Source, Path.GetDirectoryName(file)!).Replace('\\', '/')
        where own == folder || !Order.Contains(own)
        select file;

    static IEnumerable<string> FoldersUsedBy(string code) =>
        from Match use in Use().Matches(code)
        where use.Groups["root"].Success || typeof(Rules).Assembly.GetType($"Slotwise.Reconcilers.{use}") is not null
        select use.Groups["folder"].Value.Replace('.', '/');

    [GeneratedRegex(
        @"(?<root>Slotwise\.)?(?<root>Reconcilers\.)(?<folder>\w+(\.Stages)?)"
        + @"|(?<![.\w])(?<folder>[A-Z]\w+(\.Stages)?)\.\w+")]
    private static partial Regex Use();

    [GeneratedRegex(@"^(?:[a-z]+ )*(?:class|record|struct|enum|interface) ([A-Z]\w+)", RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
