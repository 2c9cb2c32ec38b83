using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.PodReplacement;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.PodReplacement;

/// <summary>A master falls silent in a cluster that is half formed, and then its files change.</summary>
public sealed class ReplacePodsAfterConfigFixTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_master_is_replaced_only_if_a_restart_has_taken_its_memory(int restarts, bool isReplaced)
    {
        var note = new MemberAnnotation("orders-0-0", "", "host-0", new GivenServer(0, 0).Id) { IsMaster = true };
        var given = Given.NewServers(2, 0).Silent(note.Pod).Pod(note.Pod, pod => WithOtherFiles(pod, restarts));
        note = note with { PodUid = given.Build().Observation.Pods[0].Uid };

        var plan = ReplacePodsAfterConfigFix.Plan(given.Noted(0, MemberAnnotation.Annotation.Name, $"{note}").Build());

        Assert.Equal(isReplaced, plan.Steps.Any(step => step is ReplacePod));
    }

    static PodObservation WithOtherFiles(PodObservation seen, int restarts)
    {
        var (pod, notes) = (seen.Pod, seen.Pod.Metadata.Annotations!.ToDictionary());
        notes[FailedStart.Annotation.Name] = $"{restarts} earlier";
        var container = seen.Container! with
        {
            RestartCount = restarts,
            Started = restarts == 0,
            LastState = restarts == 0 ? null : new(Terminated: new() { ExitCode = 1 }),
            State = new(Running: new() { StartedAt = Given.Now.AddMinutes(-1) }),
        };
        var status = pod.Status! with { ContainerStatuses = [container] };
        return seen with { Pod = pod with { Metadata = pod.Metadata with { Annotations = notes }, Status = status } };
    }
}
