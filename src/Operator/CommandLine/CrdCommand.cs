using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Slotwise.Entities.Crd;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.CommandLine;

/// <summary><c>slotwise crd</c>: prints or applies the CRDs of config/crd.</summary>
static class CrdCommand
{
    public static Command Build()
    {
        var kubernetes = new KubernetesOptions();
        var apply = new Option<bool>("--apply")
        {
            Description = "Apply them instead, unless newer ones are installed",
        };
        var command = new Command("crd", "Prints the CRDs") { apply };
        kubernetes.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            using var api = result.GetValue(apply) ? new KubernetesApi(kubernetes.Load(result), TimeProvider.System) : null;
            foreach (var (index, kind) in ResourceKind.All.Index())
            {
                result.InvocationConfiguration.Output.Write(api is null
                    ? (index == 0 ? "" : "---\n") + kind.ReadDefinition()
                    : await ApplyAsync(api, kind, cancellationToken));
            }
        });
        return command;
    }

    /// <summary>
    /// Applies a CRD, but never downgrades: the API server would prune newer fields from all objects.
    /// </summary>
    static async Task<string> ApplyAsync(KubernetesApi api, ResourceKind kind, CancellationToken cancellationToken)
    {
        var ours = KubernetesYaml.Read(kind.ReadDefinition()).Deserialize(V1Definition.JsonTypeInfo)!;
        V1Definition? live = null;
        try
        {
            live = await api.GetAsync<V1Definition>(null, ours.Metadata.Name!, cancellationToken);
        }
        catch (KubernetesApiException error) when (error.IsNotFound)
        {
            // The CRD does not exist yet. The apply below creates it.
        }

        if (live is not null && VersionOf(live) > VersionOf(ours))
        {
            return $"{ours.Metadata.Name} is left at version {VersionOf(live)}, which is later than {VersionOf(ours)}\n";
        }

        // Setting the resource version turns a concurrent write into a conflict.
        ours = ours with { Metadata = ours.Metadata with { ResourceVersion = live?.Metadata.ResourceVersion } };
        await api.ApplyAsync(ours, new ApplyOptions { FieldManager = "slotwise" }, cancellationToken);
        return $"{ours.Metadata.Name} is at version {VersionOf(ours)}\n";
    }

    /// <summary>Returns the CRD's release; 0.0.0 if it has no such annotation.</summary>
    static Version VersionOf(V1Definition definition) =>
        ResourceKind.Release.Read(definition) ?? new(0, 0, 0);
}

[KubernetesEntity(Group = "apiextensions.k8s.io", ApiVersion = "v1", Kind = "CustomResourceDefinition", PluralName = "customresourcedefinitions", Namespaced = false)]
sealed record V1Definition : KubernetesObject<V1Definition>, IKubernetesObject<V1Definition>
{
    public static JsonTypeInfo<V1Definition> JsonTypeInfo => DefinitionJson.Default.V1Definition;

    public JsonObject? Spec { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(V1Definition))]
sealed partial class DefinitionJson : JsonSerializerContext;
