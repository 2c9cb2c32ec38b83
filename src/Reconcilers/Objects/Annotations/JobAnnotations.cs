namespace Slotwise.Reconcilers.Objects;

/// <summary>The annotations that the operator puts on its backup and restore Jobs.</summary>
public static class JobAnnotations
{
    /// <summary>A hash of the Job's inputs, so that a corrected spec starts a new Job.</summary>
    public static readonly Annotation<string> InputHash =
        new("slotwise.dev/made-from", StoredOn.Job, Lasts.WithObject, Codecs.Text);

    /// <summary>On a backup Job that also applies retention: a hash of the backups that it must not delete.</summary>
    public static readonly Annotation<string> RetentionHash =
        new("slotwise.dev/deletes", StoredOn.Job, Lasts.WithObject, Codecs.Text);
}
