using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json;
using k8s;
using k8s.Models;
using Slotwise.Kubernetes.Client;
using Slotwise.Operator.Trimming;

namespace Slotwise.Operator.Tests.Trimming;

[Trait("Needs", "Linux")]
public sealed class LibraryModelsTests
{
    [Fact]
    public void Every_model_of_the_library_that_the_client_uses_is_listed()
    {
        using var file = new PEReader(File.OpenRead(typeof(KubernetesApi).Assembly.Location));
        var metadata = file.GetMetadataReader();
        var used = metadata.TypeReferences.Select(metadata.GetTypeReference)
            .Where(type => metadata.GetString(type.Namespace) == "k8s.Models")
            .Select(type => typeof(V1Eviction).Assembly.GetType($"k8s.Models.{metadata.GetString(type.Name)}")!)
            .ToList();

        Assert.NotEmpty(used);
        Assert.DoesNotContain(used, type => LibraryModels.Default.GetTypeInfo(type) is null);
    }

    [Fact]
    public void An_eviction_has_the_same_JSON_as_with_all_models()
    {
        var eviction = new V1Eviction
        {
            Metadata = new() { Name = "orders-0-0", NamespaceProperty = "shop" },
            DeleteOptions = new() { Preconditions = new() { Uid = "1" }, GracePeriodSeconds = 0 },
        };
        JsonSerializerOptions? trimmed = null;
        KubernetesJson.AddJsonOptions(all => trimmed = new(all) { TypeInfoResolver = LibraryModels.Default });

        Assert.Equal(KubernetesJson.Serialize(eviction), KubernetesJson.Serialize(eviction, trimmed));
    }
}
