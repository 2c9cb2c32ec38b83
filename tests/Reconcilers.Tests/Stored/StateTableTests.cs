using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Stored;

namespace Slotwise.Reconcilers.Tests.Stored;

/// <summary>The tables under "Stored state" in docs/contributing/formats.md match the declarations.</summary>
public sealed class StateTableTests
{
    const string FormatsPage = "docs/contributing/formats.md";

    static readonly List<string[]> Rows =
        [.. ReadRows(Repository.Read(FormatsPage).Split("\n## Stored state")[1].Split("\n## ")[0])];

    [Fact]
    public void Each_annotation_is_listed_once_with_its_objects_and_its_lifetime()
    {
        var listed = from row in Rows
                     where row.Length == 4
                     from name in NamesIn(row)
                     select $"slotwise.dev/{name} | {row[1]} | {row[2]}";
        var declared = from value in Declarations.All
                       where value.IsAnnotation()
                       let carriers = Enum.GetValues<StoredOn>().Where(one => value.StoredOn.HasFlag(one))
                       select $"{value} | {string.Join(", ", carriers.Select(Describe))} | {Describe(value.Lifetime)}";
        Assert.Equal(declared.Order(), listed.Order());
    }

    [Fact]
    public void Each_key_is_listed_once_with_its_lifetime()
    {
        var listed = from row in Rows where row.Length != 4 from name in NamesIn(row) select $"{name} | {row[1]}";
        var declared = from key in Declarations.All
                       where !key.IsAnnotation()
                       select $"{key} | {Describe(key.Lifetime)}";
        Assert.Equal(declared.Order(), listed.Order());
    }

    [Fact]
    public void The_manual_lists_each_annotation_that_users_may_set() => Assert.Equal(
        ListNames(FormatsPage, "Requests from users"),
        ListNames("docs/objects.md", "Annotations that you may set"));

    [Fact]
    public void No_name_is_declared_twice() => Assert.Distinct(Declarations.All.Select(value => value.Name));

    static IEnumerable<string> ListNames(string page, string heading) =>
        ReadRows(Repository.Read(page).Split($"\n### {heading}\n")[1].Split("\n#")[0]).SelectMany(NamesIn).Order();

    static IEnumerable<string[]> ReadRows(string section) =>
        from line in section.Split('\n')
        where line.StartsWith("| `", StringComparison.Ordinal)
        select line.Trim('|').Split('|', StringSplitOptions.TrimEntries);

    static IEnumerable<string> NamesIn(string[] row) => row[0].Split(", ").Select(name => name.Trim('`'));

    static string Describe(StoredOn carrier) => carrier switch
    {
        StoredOn.Crd => "CRD",
        StoredOn.AppliedObject => "applied objects",
        StoredOn.FirstStatefulSet => "first StatefulSet",
        StoredOn.PodTemplate => "pod template",
        StoredOn.Pod => "pod",
        StoredOn.Claim => "PVC",
        StoredOn.Credentials => "`NAME-credentials`",
        StoredOn.PodService => "Service `POD-address`",
        _ => $"{carrier}",
    };

    static string Describe(Lasts lifetime) => lifetime switch
    {
        Lasts.WithObject => "with the object",
        Lasts.WhileNeeded => "while needed",
        Lasts.UntilUserRemoves => "until you remove it",
        Lasts.OneReconcile => "one reconcile",
        _ => $"{lifetime}",
    };
}
