using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Reconcilers.Tests.Manual;

/// <summary>
/// docs/conditions.md explains exactly the conditions and reasons that the code has. A reason is explained by a table
/// row that begins with it, or by a heading of the fourth level.
/// </summary>
public sealed partial class ConditionsPageTests
{
    const string Events = "Events";

    static readonly string Page = Repository.Read("docs/conditions.md");

    static readonly (string Section, string Reason)[] Explained =
    [
        .. from Match section in Section().Matches(Page)
           from Match entry in Entry().Matches(section.Groups["text"].Value)
           select (section.Groups["title"].Value.Trim('`'), entry.Groups["reason"].Value),
    ];

    static readonly string[] Types =
    [
        .. from constant in typeof(Conditions).GetFields()
           select (string)constant.GetRawConstantValue()!,
    ];

    /// <summary>
    /// The reasons that are not written as a string where they are used. Each only passes on one that
    /// <see cref="SourceReasons"/> finds elsewhere, or the kubelet's.
    /// </summary>
    static readonly string[] PassedOn =
    [
        "RollBackStorage.cs: recorded.Reason",
        "ChangeTemplate.cs: reason", "Conditions.cs: outcome.Event ?? \"Refused\"", "MasterReplacement.cs: reason",
        "NewValue.cs: failure.Reason", "RedisBackupController.cs: reason", "RestoreCluster.cs: reason",
        "ReportFollower.cs: verdict.Reason",
        "Plan.cs: reason", "Progress.cs: kind.ToString()", "RebalanceSlots.cs: kind.ToString()",
        "RecordOperation.cs: kind.ToString()", "RecoverUnclaimedSlots.cs: reason",
        "RecreateStatefulSets.cs: ReplaceStatefulSet.Reason", "ReplaceStatefulSet.cs: Reason",
        "RedisClusterController.cs: outcome.Event ?? \"Refused\"", "RedisClusterController.cs: reason",
        "RefusedSteps.cs: tried.Step.Description", "ReplaceOutdatedPods.cs: Updating",
        "ReplaceStuckPods.cs: pod.StartProblem!.Reason", "MovePreconditions.cs: $\"{plan.Kind}\"",
        "ReplacementGate.cs: Updating",
        "SettleContestedSlots.cs: item.Key.Reason", "WaitForPods.cs: ReasonOf(pod)", "WaitForPods.cs: WaitingForPods",
    ];

    [Fact]
    public void Every_condition_has_a_section_and_a_row_in_the_overview()
    {
        var titles = Section().Matches(Page).Select(section => section.Groups["title"].Value);
        Assert.Equal(Types.Order(), titles.Where(title => title[0] == '`').Select(title => title.Trim('`')).Order());
        Assert.Equal(Types.Order(), Overview().Matches(Page).Select(row => row.Groups[1].Value).Order());
    }

    [Fact]
    public void Every_reason_in_the_code_is_on_the_page() => AssertNone(
        SourceReasons.All().Except(Explained.Select(entry => entry.Reason)),
        "Explain these in docs/conditions.md, or add them to SourceReasons.NoReasons");

    [Fact]
    public void Every_reason_on_the_page_is_in_the_code() => AssertNone(
        Explained.Select(entry => entry.Reason).Except(SourceReasons.All()),
        "docs/conditions.md explains reasons that the code does not give");

    /// <summary>Some words are reasons of several conditions, or of an event too, with another meaning each.</summary>
    [Theory]
    [InlineData(Conditions.Reconciling, @"(new Wait|new Progress|Await)\(\s*""(?<reason>\w+)""")]
    [InlineData(Conditions.Stalled, @"(new Refusal|\.Refuse)\(\s*""(?<reason>\w+)""")]
    [InlineData(Conditions.Stalled, @"\.Refused\([^;]*?,\s*""(?<reason>[A-Z]\w+)""\)")]
    [InlineData(Events, @"(\.Done\(|Event =|EventType\.\w+,)\s*""(?<reason>\w+)""")]
    public void A_reason_is_explained_where_users_meet_it(string section, string use)
    {
        var reasons = Find(new Regex(use)).Select(match => match.Groups["reason"].Value).ToList();
        Assert.NotEmpty(reasons);
        AssertNone(
            reasons.Intersect(SourceReasons.All()).Where(reason => !Explained.Contains((section, reason))),
            $"Explain these in the section {section} of docs/conditions.md");
    }

    [Fact]
    public void A_reason_of_one_condition_is_explained_in_its_section()
    {
        var verdicts = Find(Verdict()).Select(match => (match.Groups["type"].Value, match.Groups["reason"].Value))
            .Concat(
                from source in SourceReasons.Sources.Where(source => source.File == "ReportFollower.cs")
                from reason in SourceReasons.WordsIn(source.Code).Except(["JobImageUnknown", "ClusterUnavailable"])
                select (Conditions.Following, reason));
        var operations = SourceReasons.Operations
            .SelectMany(kind => new[] { (Conditions.Reconciling, kind), (Events, kind) });
        Assert.Equal(Types.Order(), verdicts.Select(verdict => verdict.Item1).Distinct().Order());
        AssertNone(verdicts.Concat(operations).Except(Explained), "docs/conditions.md lacks these (section, reason)");
    }

    [Fact]
    public void No_reason_is_computed_where_the_search_cannot_see_it()
    {
        var computed =
            from source in SourceReasons.Sources
            from Match use in ComputedReason().Matches(source.Code)
            select $"{source.File}: {use.Groups["reason"].Value.Trim()}";
        AssertNone(
            computed.Except(PassedOn),
            "Write these reasons as strings, or make sure that SourceReasons finds their values and add them to PassedOn");
    }

    [Fact]
    public void Every_exception_is_still_needed()
    {
        var stale =
            from entry in SourceReasons.NoReasons
            let code = SourceReasons.Sources.Where(source => source.File == entry.File).Select(source => source.Code)
            from word in entry.Words.Except(code.SelectMany(SourceReasons.WordsIn))
            select $"{entry.File}: {word}";
        AssertNone(stale, "Remove these from SourceReasons.NoReasons");
    }

    static IEnumerable<Match> Find(Regex use) => SourceReasons.Sources.SelectMany(source => use.Matches(source.Code));

    static void AssertNone<T>(IEnumerable<T> faults, string remedy)
    {
        var found = faults.Distinct().ToList();
        Assert.True(found.Count == 0, $"{remedy}: {string.Join(", ", found)}");
    }

    [GeneratedRegex(@"^## (?<title>.+)\n(?<text>((?!## ).*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Section();

    [GeneratedRegex(@"^(\||####) `(?<reason>\w+)`( \||$)", RegexOptions.Multiline)]
    private static partial Regex Entry();

    [GeneratedRegex(@"^\| \[`(\w+)`\]", RegexOptions.Multiline)]
    private static partial Regex Overview();

    [GeneratedRegex(@"new\(\s*(?<type>\w+),\s*(true|false),\s*([^,""]*""(?<reason>\w+)"")")]
    private static partial Regex Verdict();

    [GeneratedRegex(
        @"(new (Wait|Refusal|Progress)\(|(RuleResult|Decision)\.Refuse\(|StepOutcome\.Done\(|\bEvent = |" +
        @"events\.Record\([^,]+,[^,]+,)(?>\s*)(?!""\w+""\s*[,}])(?<reason>[^,\n]+?)(,| \})")]
    private static partial Regex ComputedReason();
}
