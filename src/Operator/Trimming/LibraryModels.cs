using System.Text.Json.Serialization;

namespace Slotwise.Operator.Trimming;

/// <summary>
/// The models of KubernetesClient.Aot that the program serializes. Substitutions.xml removes the library's own list of
/// all models from the native program, because every compiled type costs private memory, whether it is used or not.
/// </summary>
[JsonSerializable(typeof(k8s.Models.V1DeleteOptions))]
[JsonSerializable(typeof(k8s.Models.V1Eviction))]
sealed partial class LibraryModels : JsonSerializerContext
{
    /// <summary>
    /// Makes KubernetesClient serialize with these models. It must run before the first client is created. It applies
    /// with the JIT too, so that the program behaves there as it does with Native AOT.
    /// </summary>
    public static void Register() => k8s.KubernetesJson.AddJsonOptions(options => options.TypeInfoResolver = Default);
}
