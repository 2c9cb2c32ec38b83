namespace Slotwise.Kubernetes.Stored;

/// <summary>Declares a typed annotation of the operator. All reads and writes of it go through this class.</summary>
public sealed class Annotation<T>(string name, StoredOn storedOn, Lasts lifetime, Codec<T> codec)
    : StoredValue(name, storedOn, lifetime)
{
    public Codec<T> Codec => codec;

    public AnnotationChange Removal => new(Name, text: null);

    public T? Read(IKubernetesObject? obj) => Read(obj?.Metadata);

    public T? Read(V1ObjectMeta? metadata) => codec.Read(metadata?.Annotations?.GetValueOrDefault(Name));

    /// <summary>Whether the object has the annotation, even if its value cannot be parsed.</summary>
    public bool IsOn(IKubernetesObject? obj) => Removal.Changes(obj);

    /// <summary>The change that stores this value; null removes the annotation.</summary>
    public AnnotationChange To(T? value) => new(Name, codec.Write(value));
}
