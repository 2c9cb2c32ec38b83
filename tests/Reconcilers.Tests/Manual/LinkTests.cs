using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.Reconcilers.Tests.Manual;

/// <summary>Links between the pages lead to files and headings that exist.</summary>
public sealed partial class LinkTests
{
    public static TheoryData<string> Pages =>
    [
        "README.md", "SECURITY.md", "tests/EndToEnd/Platform/README.md", "tests/Scenarios/README.md",
        "tests/Simulation/README.md", "CONTRIBUTING.md", "CHANGELOG.md",
        .. Directory.GetFiles(Path.Combine(Repository.Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Repository.Root, path)),
    ];

    [Theory]
    [MemberData(nameof(Pages))]
    public void Every_link_leads_somewhere(string page)
    {
        var broken =
            from Match link in Link().Matches(Code().Replace(Repository.Read(page), ""))
            let file = link.Groups["file"].Value
            let target = file.Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, file)
            where !Path.Exists(Path.Combine(Repository.Root, target))
                || (link.Groups["anchor"] is { Success: true } anchor && !AnchorsOf(target).Contains(anchor.Value))
            select link.Value;
        Assert.Empty(broken);
    }

    static IEnumerable<string> AnchorsOf(string page) =>
        from Match heading in Heading().Matches(Repository.Read(page))
        select Punctuation().Replace(heading.Groups[1].Value, "").Replace(' ', '-').ToLowerInvariant();

    [GeneratedRegex(@"\]\((?!https?:)(?<file>[^)#\s]*)(#(?<anchor>[^)\s]+))?\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"`[^`\n]+`")]
    private static partial Regex Code();

    [GeneratedRegex(@"^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
