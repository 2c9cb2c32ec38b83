namespace Slotwise.Reconcilers.State;

/// <summary>The size and class of a shard's volumes: <c>SIZE[/CLASS]</c>, or <c>none</c> without volumes.</summary>
public sealed record VolumeSettings(Quantity? Size, string? Class)
{
    /// <summary>
    /// The annotation that keeps a shard's previous volume size and class while its volumes are replaced.
    /// </summary>
    public static readonly Annotation<VolumeSettings> Former =
        new("slotwise.dev/former-storage", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    const string None = "none";

    public static VolumeSettings Of(V1StatefulSet set) =>
        new(VolumeClaims.SizeOf(set), VolumeClaims.TemplateOf(set)?.Spec?.StorageClassName);

    public static VolumeSettings? Parse(string text) =>
        text == None ? new(Size: null, Class: null)
        : text.Split('/', 2) is [var amount, .. var rest] && Quantity.TryParse(amount, out var size)
            ? new(size, rest.FirstOrDefault())
            : null;

    /// <summary>Returns the storage with this size and class. Its retention policies stay.</summary>
    public RedisClusterStorage? ApplyTo(RedisClusterStorage storage) => Size is not { } size ? null : storage with
    {
        Size = size,
        StorageClassName = Class,
        MaxSize = storage.MaxSize < size ? size : storage.MaxSize,
    };

    public override string ToString() => Size is null ? None : Class is null ? $"{Size}" : $"{Size}/{Class}";
}
