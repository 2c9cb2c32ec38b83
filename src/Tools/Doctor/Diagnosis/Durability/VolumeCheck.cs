using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that volumes have space, also for the next AOF rewrite, and are not lost or deleted.</summary>
static class VolumeCheck
{
    const string Name = "volumes";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var view = exam.View;
        if (view.Spec.Storage is not { } storage)
        {
            yield break;
        }

        var grow = $"raise spec.storage.size, which is {storage.Size}";
        if (At(VolumeLevel.Full) is [_, ..] full)
        {
            var problem = $"the volume of {Names(full)} is 95 % full or takes no writes: the server may crash";
            yield return new(Urgency.Critical, Name, problem, grow);
        }

        if (At(VolumeLevel.NearlyFull) is [_, ..] nearlyFull)
        {
            yield return new(Urgency.Warning, Name, $"the volume of {Names(nearlyFull)} is 80 % full or more", grow);
        }

        var tight = exam.Servers.Where(server => server.Member.Server.Volume == VolumeLevel.Normal
            && PeakOf(server.Facts) > CapacityOf(view.Observation.ClaimOf(server.Member.Pod.Name))).ToList();
        if (tight.Count > 0)
        {
            yield return new(
                Urgency.Warning,
                Name,
                $"the volume of {Names(tight.Select(server => server.Member))} will fill up: the next rewrite of the "
                + $"append-only file needs about {ByteText.Of(tight.Max(server => PeakOf(server.Facts)))}",
                grow);
        }

        foreach (var pod in view.Observation.Pods)
        {
            var claim = view.Observation.ClaimOf(pod.Name);
            if (claim is { Status.Phase: "Lost" })
            {
                yield return new(
                    Urgency.Critical,
                    Name,
                    $"PVC {claim.Metadata.Name} has lost its volume",
                    "restore the PersistentVolume; or, if another pod of the shard is in sync, use slotwise replace");
            }
            else if (claim is { Metadata.DeletionTimestamp: not null }
                && !pod.IsTerminating
                && pod.Shard < view.Spec.Shards
                && pod.Ordinal < view.Spec.ServersPerShard)
            {
                yield return new(
                    Urgency.Warning,
                    Name,
                    $"PVC {claim.Metadata.Name} was deleted: its data is lost when {pod.Name} is deleted",
                    "set persistentVolumeReclaimPolicy: Retain on its PersistentVolume to keep the data; "
                    + "the operator gives the pod a new volume as soon as another pod has the shard's keys");
            }
        }

        List<Member> At(VolumeLevel level) => [.. view.Members.Where(member => member.Server.Volume == level)];
    }

    /// <summary>
    /// Estimates peak disk use. The AOF grows by auto-aof-rewrite-percentage, and then the server writes a new one
    /// beside it, of about the last base size.
    /// </summary>
    static long PeakOf(ServerFacts facts)
    {
        var last = facts.Number("aof_base_size");
        var (percent, least) = (Directive("auto-aof-rewrite-percentage"), Directive("auto-aof-rewrite-min-size"));
        var rewrittenAt = percent == 0 ? 0 : Math.Max(least, last + (last * percent / 100));
        return facts.Info.IsAofEnabled ? Math.Max(facts.Number("aof_current_size"), rewrittenAt) + last : 0;

        long Directive(string name) =>
            long.TryParse(facts.Config.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var set) ? set : 0;
    }

    static decimal? CapacityOf(V1PersistentVolumeClaim? claim) =>
        claim?.Status?.Capacity is { } sizes && sizes.TryGetValue("storage", out var size) ? size.Amount : null;
}
