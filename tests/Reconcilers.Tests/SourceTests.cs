using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.Reconcilers.Tests;

/// <summary>What keeps the operator's heart readable.</summary>
public sealed partial class SourceTests
{
    const int Width = 120;

    static readonly string Source = Path.Combine(Repository.Root, "src", "Reconcilers");

    /// <summary>Each may use those before it, so that it can be read without those after it.</summary>
    static readonly string[] Order =
    [
        "Objects", "State", "Masters", "Steps", "Planning", "Failover", "Slots",
        "Forming", "Trials", "Configuration", "Addresses", "Encryption", "Access", "Modules", "Exposure",
        "Rollout", "Scaling", "Storage", "Provisioning",
        "Status", "Metrics", "Forecasting", "Diagnosis",
    ];

    [Fact]
    public void No_folder_uses_one_that_builds_on_it()
    {
        var folders = Directory.GetDirectories(Source)
            .Where(path => Directory.EnumerateFiles(path, "*.cs").Any())
            .Select(path => Path.GetFileName(path)!)
            .ToList();
        Assert.Equal(Order.Order(StringComparer.Ordinal), folders.Order(StringComparer.Ordinal));
        var circles =
            from folder in folders
            from file in Directory.GetFiles(Path.Combine(Source, folder), "*.cs")
            from Match use in Use().Matches(File.ReadAllText(file))
            where Array.IndexOf(Order, use.Groups[1].Value) > Array.IndexOf(Order, folder)
            select $"{folder}/{Path.GetFileName(file)} uses {use.Groups[1].Value}";
        Assert.Empty(circles);
    }

    [Fact]
    public void Lines_fit_a_screen()
    {
        var tooLong =
            from file in Order.SelectMany(folder => Directory.GetFiles(Path.Combine(Source, folder), "*.cs"))
                .Concat(Directory.GetFiles(Source, "*.cs"))
            from line in File.ReadLines(file).Index()
            where line.Item.Length > Width
            select $"{Path.GetRelativePath(Source, file)}:{line.Index + 1}";
        Assert.Empty(tooLong);
    }

    [GeneratedRegex(@"^using Slotwise\.Reconcilers\.(\w+);", RegexOptions.Multiline)]
    private static partial Regex Use();
}
