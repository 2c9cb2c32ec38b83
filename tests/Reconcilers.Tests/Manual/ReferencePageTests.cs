using Slotwise.Entities.Crd;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Reconcilers.Tests.Manual;

/// <summary><c>make manifests</c> runs this with <c>UPDATE_GOLDEN=1</c>, which rewrites the page.</summary>
public sealed class ReferencePageTests
{
    [Fact]
    public void The_reference_is_what_make_manifests_writes()
    {
        Dictionary<string, ReferencePage.Section> sections = [];
        Assert.All(ResourceKind.All, kind =>
        {
            var file = kind == ResourceKind.Clusters ? "reference.md" : $"reference-{kind.Kind.Plural}.md";
            var definition = KubernetesYaml.Read(Repository.Read($"config/crd/{kind.Name}.yaml"))!;
            var generated = ReferencePage.Write(definition, file, sections);
            if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
            {
                File.WriteAllText(Path.Combine(Repository.Root, "docs", file), generated);
            }

            Assert.Equal(generated, Repository.Read($"docs/{file}"));
        });
    }
}
