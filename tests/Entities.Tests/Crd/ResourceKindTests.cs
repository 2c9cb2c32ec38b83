using System.Text.Json;
using Slotwise.CrdGenerator;
using Slotwise.Entities.Crd;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Entities.Tests.Crd;

public sealed class ResourceKindTests
{
    [Fact]
    public void Every_kind_is_where_make_manifests_puts_it() => Assert.All(ResourceKind.All, kind =>
    {
        var definition = Definition.Render(kind);

        Assert.Equal(definition, Repository.Read($"config/crd/{kind.Name}.yaml"));
        Assert.Equal(definition, Repository.Read($"charts/slotwise/crds/{kind.Name}.yaml"));
        Assert.Equal(definition, kind.ReadDefinition());
        Assert.Contains($"crd/{kind.Name}.yaml", Repository.Read("config/kustomization.yaml"));
    });

    [Fact]
    public void A_second_kind_gets_a_definition_of_its_own()
    {
        var json = JsonSerializerOptions.Web.GetTypeInfo<Note>();
        var kind = new ResourceKind(new("example.test", "v1", "Note", "notes", Namespaced: true), json, "nt");

        var text = Definition.Render(kind);

        var version = KubernetesYaml.Read(text)!["spec"]!["versions"]![0]!;
        var spec = version["schema"]!["openAPIV3Schema"]!["properties"]!["spec"]!;
        Assert.Equal("string", (string?)spec["properties"]!["text"]!["type"]);
        Assert.Equal("status", Assert.Single(version["subresources"]!.AsObject()).Key);
        Assert.DoesNotContain("cluster", text, StringComparison.OrdinalIgnoreCase);
    }
}

/// <summary>A kind for the test.</summary>
public sealed record Note(NoteText Spec, NoteText? Status);

/// <summary>What a note says.</summary>
public sealed record NoteText
{
    /// <summary>Its words.</summary>
    public string? Text { get; init; }
}
