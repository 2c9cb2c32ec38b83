using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Planning;

/// <summary>
/// Which fields of the spec cannot be carried out, and why. No object is created or changed for such a spec.
/// </summary>
public static class InvalidSpec
{
    /// <summary>One refusal for each invalid field; empty for a valid spec.</summary>
    public static IReadOnlyList<Refusal> Of(ClusterView view) => view.GetOrDerive(nameof(InvalidSpec), Check);

    static IReadOnlyList<Refusal> Check(ClusterView view)
    {
        var errors = CheckFields(view);
        if (errors.Count == 0)
        {
            RedisClusterValidation.TryValidateChange(view.Spec, ReadStorage(view), out errors);
        }

        var all = errors.Concat(NameCollisions.Find(view));
        return [.. all.Select(error => new Refusal("InvalidSpec", error.ToString()))];
    }

    static IReadOnlyList<FieldError> CheckFields(ClusterView view) =>
        view.Lasting.GetOrDerive(nameof(InvalidSpec), source: "", () =>
        {
            RedisClusterValidation.TryValidate(view.Observation.Cluster, out var errors);
            return errors;
        });

    /// <summary>The volumes that the shards were created with; null before there are shards.</summary>
    static LiveStorage? ReadStorage(ClusterView view)
    {
        var sets = view.Observation.Objects.StatefulSets.Where(view.IsOurs).ToList();
        return sets.Count == 0
            ? null
            : new LiveStorage(sets.Max(VolumeClaims.SizeOf), VolumeClaims.TemplateOf(sets[0])?.Spec?.StorageClassName);
    }
}
