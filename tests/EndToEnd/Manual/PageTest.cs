using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Manual;

/// <summary>Runs a page of the manual in one shell, as a reader does, and compares the output that it shows.</summary>
public abstract class PageTest(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>The namespace that the pages name.</summary>
    const string Shop = "shop";

    const string TransferPhases =
        "waiting for servers to fork|copying|reading [^ :\n]+|checking|writing|comparing|connecting"
        + @"|starting a temporary server|Pod \S+ replays append-only files\.|replaying \S+ commands";

    static readonly TimeSpan EndsWithin = TimeSpan.FromMinutes(12);

    /// <summary>Every page with a way back is a task. PAGES=a.md,b.md narrows them.</summary>
    protected static TheoryData<string> FindPages(bool installOperator) =>
    [
        .. from path in Directory.GetFiles(Path.Combine(Repository.Root, "docs"), "*.md")
           let name = Path.GetFileName(path)
           let text = File.ReadAllText(path)
           where name is "cli.md" or "production.md" || (text.Contains("\n## The way back") && name != "moving-in.md")
           where text.Contains("<!-- installs the operator -->") == installOperator
           where Environment.GetEnvironmentVariable("PAGES")?.Split(',').Contains(name) != false
           select name,
    ];

    protected async Task RunAsync(string page, TestNamespace ns)
    {
        var text = Repository.Read($"docs/{page}");
        var steps = Page.StepsOf(text);
        Assert.NotEmpty(steps);
        await InstallNamesakeAsync();
        var folder = Directory.CreateDirectory(Path.Combine(Kubernetes.Directory, ns.Name)).FullName;
        foreach (var (index, step) in steps.Index())
        {
            await File.WriteAllTextAsync($"{folder}/{index}.sh", Regex.Replace(step.Command, $@"\b{Shop}\b", ns.Name));
        }

        var result = await Command.RunAsync(
            "bash",
            [$"{Repository.Root}/tests/EndToEnd/Manual/reader.sh", folder, .. steps.Select(step => $"{step.ExitCode}")],
            environment: VariablesFor(ns),
            bound: EndsWithin);

        Assert.True(result.ExitCode == 0, $"{result.Output}{result.Errors}");
        var wrong =
            from step in steps.Index()
            let real = AsShown(File.ReadAllText($"{folder}/{step.Index}.out"), ns)
            where step.Item.Shown is { Length: > 0 } shown && !Page.Shows(shown.Value, real)
            select (step.Item.Command, Shown: step.Item.Shown!, Real: real);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") is null)
        {
            Assert.True(!wrong.Any(), string.Concat(wrong.Select(one => $"$ {one.Command}\n{one.Real}\n")));
            return;
        }

        foreach (var (_, shown, real) in wrong.Reverse())
        {
            text = text.Remove(shown.Index, shown.Length).Insert(shown.Index, $"{real}\n");
        }

        await File.WriteAllTextAsync(Path.Combine(Repository.Root, "docs", page), text);
    }

    /// <summary>
    /// Another operator's kind RedisCluster, so that a command without our group fails. It is never removed, as suites
    /// share the Kubernetes.
    /// </summary>
    async Task InstallNamesakeAsync()
    {
        var definition = $"{Repository.Root}/tests/EndToEnd/Manual/moves/ot-crd.yaml";
        await Kubernetes.KubectlAsync("apply", "--server-side", "-f", definition);
        await EventuallyAsync("the other kind RedisCluster is served", async () =>
        {
            var groups = $"{await Kubernetes.ReadAsync("/apis")}";
            return groups.Contains("redis.redis.opstreelabs.in", StringComparison.Ordinal) ? null : groups;
        });
    }

    /// <summary>A terminal shows the progress of a transfer as a bar, which leaves no line behind.</summary>
    static string AsShown(string output, TestNamespace ns) => Regex
        .Replace(output, $@"(?m)^({TransferPhases})([:,] .*)?\n|[ \r]+$", "")
        .Replace($"{ns.Name}  ", Shop.PadRight(ns.Name.Length + 2))
        .Replace(ns.Name, Shop)
        .TrimEnd();

    Dictionary<string, string> VariablesFor(TestNamespace ns) => new()
    {
        ["PATH"] = string.Join(
            ':',
            Path.GetDirectoryName(KubernetesFixture.Program),
            $"{Downloads.FolderOf("argocd")}/bin",
            $"{Downloads.FolderOf("rclone")}/bin",
            Environment.GetEnvironmentVariable("PATH")),
        ["READER_NAMESPACE"] = ns.Name,
        ["READER_ADDRESS"] = $"{Kubernetes.OwnAddress()}",
        ["READER_PORT"] = $"{FreePort.Find()}",
        ["AWS_EC2_METADATA_DISABLED"] = "true",
    };
}
