using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.Addresses;
using Slotwise.Reconcilers.Autoscaling;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Following;
using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Restores;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Storage;
using Slotwise.Reconcilers.Trials;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers;

/// <summary>
/// Everything that the operator decides, in the order in which it decides it. Each rule looks at the same view of the
/// cluster and answers with steps that can succeed now, with what it waits for, or with nothing. The order is part of
/// the safety argument: a server goes to the first rule with a step that claims it (IStep.Servers).
/// </summary>
public static class Rules
{
    /// <summary>These create and heal. All of them run in every pass, and none waits for another.</summary>
    static readonly Func<ClusterView, RuleResult>[] Healing =
    [
        // First, because everything else needs the Kubernetes objects.
        EnsureObjects.Plan,

        // Whatever else is wrong: such pods never answer as members.
        ReplaceCopiedPods.Plan,

        // Before any rule that writes a note: notes live on StatefulSets, and one of them may be missing right now.
        RecreateStatefulSets.Finish,

        // Early, because a master that ends waits for its next replica only as long as its grace period.
        AdoptEndingPods.Plan,
        AddVolumes.Unblock,
        ReleaseSilentReplicas.Plan,

        // Before other healing: nodes of another cluster bring back whatever is repaired while they are still known.
        ForgetForeignNodes.Plan,

        // Urgent: clients cannot write, and replicas copy an emptied master within seconds. Before slots are sorted out
        // by who holds keys.
        PromoteReplicas.Plan,

        // After promotion, so that the status names a lost master before it names a missing pod.
        WaitForPods.Plan,
        ReportRefusedPods.Plan,
        KeepServersInService.Plan,

        // Before all repairs of the topology: none succeeds between servers of which only one encrypts.
        RequestCertificate.Plan,
        EncryptServers.Plan,

        // Before nodes meet: a node accepts an epoch only while it knows no other. And a master that gets its slots
        // within two seconds of its start serves at once; a later one keeps clients waiting for five more.
        AssignFirstSlots.Plan,

        // Ownership comes before open slots, which need exactly one owner. Contested slots come before epochs: a raised
        // epoch makes every other claimant delete its keys.
        SettleContestedSlots.Plan,
        RecoverUnclaimedSlots.Plan,
        StartWithoutData.Plan,
        SettleEpochs.Plan,

        // Clearing marks is quick, so it comes early. Moving the keys of open slots comes late, as it can take long.
        OpenSlots.Close,
        BackOffFailedMoves.Plan,

        // Before other nodes hear of a server: they would redirect clients to "?".
        AnnounceServers.PlanHostnames,
        KeepHostnames.Plan,

        // Before introductions, which spread a new address, and before replicas ask a new master for a copy.
        AnnounceAddresses.Plan,
        AllowCopies.Plan,

        // Before replicas: a node can only follow a master that it knows. After slots: a greeting may fail for ever,
        // and would take the server's one step.
        IntroduceNodes.Plan,

        // After ownership and introductions, which decide who the masters are.
        GuestMasters.Plan,
        AttachReplicas.Plan,
        ExcludeReplicas.Plan,
        WaitForAgreement.Plan,

        // After every repair: forgetting a node also drops its slots, its replicas and the other end of its open slots.
        ForgetGoneNodes.Plan,

        // Before any slot moves, which may take a master's step in every pass while clients are kept out.
        MarkCatchUp.Plan,
        RemoveHalfMark.Plan,

        // Late, because such a move can take long or be refused until the user decides.
        OpenSlots.Finish,

        // These only say what will not be done. They are reported whatever else is wrong.
        RefuseTemplate.Plan,
        RefuseUpdate.Plan,
        ReportStrayKeys.Plan,
        ReportDamagedFiles.Plan,
        ReportIncompleteImage.ForStart,
        RefuseLessMemory.Plan,
        RefuseVolumes.Plan,
        ReportExporters.Plan,

        // Before pods are replaced: a pod that does not start for its modules is reported as that.
        AddModules.Plan,
        RemoveModules.Plan,

        // Before other replacements, which must not create further pods from a template that has failed.
        RollBackStorage.Plan,
        RollBackUpdate.Plan,

        // Pods that do not run are replaced at once, as nobody is disturbed. All other replacements wait for a healthy
        // cluster.
        RenewBrokenPods.Plan,
        ReplaceStuckPods.Plan,
        ReplaceCorrectedPods.Plan,
        ReplaceHungStarts.Plan,
        MakeRoomForPods.Plan,

        // After the rule above, which says so where an update brought the sidecar.
        UnreadyPods.RefuseSidecars,

        // Such a replica may be out of sync, so it cannot wait for a healthy cluster.
        ReplaceMisledReplicas.Plan,
        RepairRoles.Plan,
        ReplacePodsWithoutModules.Plan,
        WaitForNewGate.Plan,

        // After healing, and before anything that disturbs: while cluster-node-timeout is still raised for a large key,
        // failures are noticed late.
        ConfigureRunningServers.Plan,
        AnnounceServers.PlanZones,
        CountSlotLoad.Plan,

        // It disturbs no client, and more memory may be what a cluster in trouble needs.
        ResizePods.Plan,

        // Independent of all others: a password is changed also while a shard is down.
        ManageUsers.Plan,
        FirstPassword.Plan,
        ReplacePasswords.Plan,

        // The rules above give a new value to no server before it has passed here. Certificates come last, as they may
        // wait for a kubelet.
        view => TryNewValues.Plan(view, FindNewValues),

        // Last, because nothing waits for notes.
        ReportFailedHandovers.Plan,
        RecordState.Plan,
        RecordOperation.Plan,
        NoteFence.Plan,
        MarkHandover.Plan,
    ];

    /// <summary>
    /// These disturb a cluster that works. They run only when nothing above changes a server or waits for one, and only
    /// the first that has a step for a server gets it.
    /// </summary>
    static readonly Func<ClusterView, RuleResult>[] Changing =
    [
        // Before slots move, so that they do not move to a pod that is about to be replaced.
        ReplaceOutdatedPods.Plan,

        // Before slots move, so that a shard that gives up replicas receives none meanwhile.
        RemoveReplicas.Plan,

        // A shard is emptied first and removed afterwards.
        RebalanceSlots.Plan,
        RemoveShards.Plan,
    ];

    /// <summary>
    /// These improve a cluster that wants nothing else. Only the first that has something to do runs.
    /// </summary>
    static readonly Func<ClusterView, RuleResult>[] Improving =
    [
        // While a StatefulSet is away no note can be written to it, so nothing else may be going on.
        RecreateStatefulSets.Plan,
        EndVolumeChange.Plan,

        // Before masters are spread: a user waits for it.
        RequestedHandovers.Plan,

        // Before the rules below: a fragmented shard holds fewer keys.
        CompactServers.Plan,

        // Last: the cluster works just as well without them. A handover costs no copy, so it comes first.
        SpreadMasters.Plan,
        MoveReplicas.Plan,
    ];

    /// <summary>Decides what one pass does. Pure, total and deterministic: the same view gives the same plan.</summary>
    public static Plan Plan(ClusterView view)
    {
        if (view.Spec.Paused)
        {
            return Planning.Plan.Empty;
        }

        // Until then the rules would not see the cluster's passwords, directives and notes.
        var orphans = TakeOverOrphans.Plan(view);
        if (orphans.Waits.Count > 0)
        {
            return new Plan(orphans.Steps, orphans.Waits, []);
        }

        var plan = NewPlan(view);
        plan.Add(orphans);
        foreach (var rule in Healing)
        {
            plan.Add(rule(view));
        }

        plan.Add(NoteLoss.Plan(view, plan.Build().Steps));

        // An invalid spec is not carried out by half.
        if (InvalidSpec.Of(view).Count > 0)
        {
            plan.Add(WindDownRestore.Plan(view));
            plan.Add(RestoreInPlace.Plan(view));
            plan.Add(MarkCatchUp.Await(view));
            plan.Add(RewriteAofs.Plan(view));
            return plan.Build();
        }

        var healing = plan.Build();
        Change(view, plan);

        // After all others, so that what these refuse or wait for holds none of the others back.
        plan.Add(RestoreCluster.NoteOnClaims(view));
        plan.Add(RestoreCluster.Plan(view, isSettled: plan.Build() is { Steps: [], Waits: [] }));
        plan.Add(RestoreInPlace.Plan(view));
        plan.Add(ServeJobs.Plan(view));
        plan.Add(MarkCatchUp.Await(view));
        plan.Add(KeepFollower.Plan(view));
        plan.Add(ReportFollower.Plan(view));
        plan.Add(ReportIncompleteImage.ForVolumes(view));
        plan.Add(LabelClaims.Plan(view));
        plan.Add(PublishBinding.Plan(view));
        plan.Add(ProvideServices.Plan(view));
        plan.Add(ExposeServers.Plan(view));
        plan.Add(Autoscale.Plan(view, plan.Build().IsSettled));
        plan.Add(ReportFullServers.Plan(view));
        plan.Add(RewriteAofs.Plan(view));

        // Last, so that not even autoscaling waits for an archiver.
        plan.Add(KeepArchiver.Plan(view));
        return plan.Build() with { Healing = healing };
    }

    /// <summary>What <see cref="Plan"/> gives while no other rule has anything to say. Only for forecasts.</summary>
    public static Plan PlanMoves(ClusterView view)
    {
        var plan = NewPlan(view);
        plan.AddChanging(RebalanceSlots.Plan(view));
        return plan.Build();
    }

    static PlanBuilder NewPlan(ClusterView view) =>
        new(view.Spec.Rebalance.MaxParallelMoves - (SlotPlan.Of(view)?.Jobs.Count ?? 0));

    static IEnumerable<NewValue> FindNewValues(ClusterView view) =>
    [
        .. NewRules.Of(view),
        .. NewDirectives.Of(view).Values,
        .. AddressState.Of(view).Trial is { } addresses ? [addresses] : Array.Empty<NewValue>(),
        .. NewCertificate.Of(view),
    ];

    static void Change(ClusterView view, PlanBuilder plan)
    {
        var transfer = ServeJobs.FindHold(view) ?? KeepFollower.FindHold(view);

        // Reported only if it holds something back: a new operator waits for its first checks too.
        if (plan.Hold is null
            && (transfer is null ? WaitForAddresses.Plan(view) : RuleResult.Of(transfer))
                is { Waits.Count: > 0 } awaited
            && Changing.Concat(Improving).Any(rule => rule(view) is not { Steps: [], Waits: [] }))
        {
            plan.Add(awaited);
        }

        if (plan.Hold is { } hold)
        {
            plan.Add(ScalingGates.Explain(view, hold));
            return;
        }

        foreach (var rule in Changing)
        {
            plan.AddChanging(rule(view));
        }

        foreach (var rule in Improving)
        {
            if (plan.Build().IsSettled)
            {
                plan.Add(rule(view));
            }
        }
    }
}
