using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.Addresses;
using Slotwise.Reconcilers.Autoscaling;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Following;
using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.Migration;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.PodReplacement;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Restores;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers;

/// <summary>
/// All rules that plan a reconcile, in the order in which they run. Each rule reads the same view of the cluster and
/// returns steps that can succeed now, waits, refusals, or nothing. The order matters for safety: if several rules have
/// a step for the same server (<c>IStep.Servers</c>), the first one wins.
/// </summary>
public static class Rules
{
    delegate RuleResult Rule(ClusterView view);

    /// <summary>A rule that may also depend on what the rules before it have planned.</summary>
    delegate RuleResult LateRule(ClusterView view, PlanBuilder plan);

    /// <summary>The rules that adopt existing objects. While one of them waits, no other rule runs.</summary>
    static readonly Rule[] Adopting =
    [
        // Until orphans are adopted, the rules would not see the cluster's passwords, directives and annotations.
        AdoptOrphans.Plan,
        AwaitDefaults.Plan,
    ];

    /// <summary>The rules that create and repair. All run in every reconcile, and none waits for another.</summary>
    static readonly Rule[] Healing =
    [
        // First, because everything else needs the Kubernetes objects.
        EnsureObjects.Plan,

        // Early, because the rules below rely on permissions that the servers of old pods lack.
        MigrateCluster.Plan,

        // Runs whatever else is wrong, because pods copied from another cluster never become members.
        ReplaceCopiedPods.Plan,

        // Before any rule that writes annotations: they live on StatefulSets, and one may be missing right now.
        RecreateStatefulSets.Finish,

        // Early, because a terminating master waits for a new replica only until its grace period expires.
        AdoptTerminatingPods.Plan,
        AddVolumes.Unblock,
        ForceDeleteHungReplicas.Plan,

        // Before other repairs, which servers of another cluster would undo until they are forgotten.
        ForgetForeignServers.Plan,

        // Urgent: clients cannot write, and replicas resync from an emptied master within seconds. It also precedes the
        // rules that assign slots by which server holds their keys.
        PromoteReplicas.Plan,

        // After promotion, so that the status names a lost master before it names a missing pod.
        WaitForPods.Plan,
        ReportRefusedPods.Plan,
        KeepServersInService.Plan,

        // Before all topology repairs, which fail between two servers if only one of them uses TLS.
        RequestCertificate.Plan,
        GenerateCertificate.Plan,
        EncryptServers.Plan,

        // Before CLUSTER MEET: a server accepts a config epoch only while it knows no peer. Also, a master that gets
        // its slots within two seconds of starting serves at once; otherwise clients wait another five seconds.
        AssignFirstSlots.Plan,

        // Ownership comes before open slots, which need exactly one owner. Contested slots come before epochs: a raised
        // epoch makes every other claimant delete its keys.
        SettleContestedSlots.Plan,
        RecoverUnclaimedSlots.Plan,
        StartWithoutData.Plan,
        SettleEpochs.Plan,

        // Clearing MIGRATING and IMPORTING marks is quick, so it comes early. Moving keys is slow and comes late.
        OpenSlots.Close,
        BackOffFailedMoves.Plan,

        // Before peers learn of a server: without its hostname, they would redirect clients to "?".
        AnnounceServers.PlanHostnames,

        // Before CLUSTER MEET, which spreads a new address, and before replicas request a full sync from a new master.
        AnnounceAddresses.Plan,
        AllowFullSyncs.Plan,

        // Before attaching replicas: a server can only replicate a master that it knows. After the slot rules: CLUSTER
        // MEET may fail forever, and would use up the server's one step per reconcile.
        IntroduceServers.Plan,

        // After the rules that settle slot ownership and run CLUSTER MEET, as they decide who the masters are.
        MisplacedMasters.Plan,
        AttachReplicas.Plan,
        ExcludeReplicas.Plan,
        WaitForAgreement.Plan,

        // After all repairs: CLUSTER FORGET also drops a server's slots, its replicas and the peer of its open slots.
        ForgetGoneServers.Plan,

        // Before slot moves. A server gets one step per reconcile, so moves could starve these steps while a restore
        // keeps clients locked out.
        MarkCatchUp.Plan,
        RemoveRestoreMarker.Plan,

        // Late, because finishing an interrupted slot move can take long, or be refused until the user decides.
        OpenSlots.Finish,

        // Late too, as it takes a second at a time. No new slot move starts until these keys are gone.
        DeleteStaleCopies.Plan,

        // The following rules change nothing. They report problems that the user must fix, whatever else is wrong.
        RefuseTemplate.Plan,
        RefuseUpdate.Plan,
        ReportStrayKeys.Plan,
        ReportDamagedFiles.Plan,
        UnwritableVolumes.Plan,
        ReportIncompleteImage.ForStart,
        view => PendingCapacity.AwaitMoreShards(view, RefuseLessMemory.Plan(view)),
        view => PendingCapacity.AwaitMoreShards(view, RefuseVolumeChange.Plan(view)),
        AwaitNewerServers.Plan,
        ReportExporters.Plan,

        // Before pods are replaced, so that a pod that cannot start because of a module is reported with that cause.
        AddModules.Plan,
        RemoveModules.Plan,

        // Before other replacements, which must not create further pods from a template that has failed.
        RollBackStorage.Plan,
        RollBackUpdate.Plan,

        // Pods that are not running are replaced at once, as that disrupts nobody. Others wait for a healthy cluster.
        ReplaceVolumesOfBrokenPods.Plan,
        ReplaceStuckPods.Plan,
        ReplacePodsAfterConfigFix.Plan,
        FreeCapacityForPods.Plan,

        // After ReplaceStuckPods, whose message takes precedence if an update introduced the failing sidecar.
        UnreadyPods.RefuseSidecars,

        // After ReplaceStuckPods too, which knows more about a directive that came with an update.
        ReportRefusedDirectives.Plan,

        // A replica that uses the wrong port may be out of sync, so replacing it cannot wait for a healthy cluster.
        ReplaceWrongPortReplicas.Plan,
        RepairRoles.Plan,
        ReplacePodsWithoutModules.Plan,

        // After repairs, and before anything disruptive: this restores a cluster-node-timeout that was raised to move a
        // large key, and that delays failure detection.
        ConfigureRunningServers.Plan,
        LimitSmallServers.Plan,
        AnnounceServers.PlanZones,
        EnableSlotStats.Plan,

        // An in-place resize disrupts no client, and an unhealthy cluster may need the additional memory.
        ResizePods.Plan,

        // Independent of all other rules: passwords are changed even while a shard is down.
        GeneratePasswords.Plan,
        RetainPasswords.Plan,
        ManageUsers.Plan,
        FirstPassword.Plan,
        RevokeOpenAccess.Plan,
        ReplacePasswords.Plan,

        // Tries each new value on one server, and only then do the rules above roll it out to the others. Certificates
        // are tried last, as they may have to wait for a kubelet to update the files.
        view => RunCanaries.Plan(view, FindNewValues),

        // Last, because the following rules only record state and report events, and change no server.
        ReportFailedHandovers.Plan,
        TrackUnreadyCanaries.Plan,
        ReportUnreplicatedKeys.Plan,
        MoveKills.Record,
        RecordState.Plan,
        RecordOperation.Plan,
        RecordInheritedReadOnly.Plan,
        RecordSwitchover.Plan,
    ];

    /// <summary>
    /// The rules that record the effects of repair steps that are about to run, such as a loss of keys.
    /// </summary>
    static readonly LateRule[] Recording =
    [
        (view, plan) => RecordLoss.Plan(view, plan.Build().Steps),
    ];

    /// <summary>
    /// The rules that run in place of all lists below while the spec is invalid, because such a spec is never applied
    /// partially. Only restores, a standby's copying of its source's restore, and AOF repairs continue.
    /// </summary>
    static readonly Rule[] DespiteInvalidSpec =
    [
        FinishRestoreWithInvalidSpec.Plan,
        RestoreInPlace.Plan,
        SaveRestoredKeys.Plan,
        MarkCatchUp.Await,
        RewriteAofs.Plan,
    ];

    /// <summary>
    /// The rules whose waits postpone disruptive changes and optimizations. Only the first wait is reported, and only
    /// if such a change is pending. Otherwise every operator restart would show a wait until the pods' external
    /// addresses have been checked again.
    /// </summary>
    static readonly Rule[] Postponing =
    [
        view => WaitFor(ServeJobs.FindBlockingWait(view)),
        view => WaitFor(EnsureFollower.FindBlockingWait(view)),
        WaitForAddresses.Plan,
    ];

    /// <summary>
    /// The rules that disrupt a working cluster. They run only if no <see cref="Healing"/> rule changes a server or
    /// waits for one. If several have a step for the same server, the first one wins.
    /// </summary>
    static readonly Rule[] Changing =
    [
        // Before slots move, so that they do not move to a pod that is about to be replaced.
        ReplaceOutdatedPods.Plan,

        // Before slots move, so that a shard receives no slots while its replicas are being removed.
        RemoveReplicas.Plan,

        // A shard is emptied first and removed afterwards.
        view => PendingCapacity.AwaitLargerPods(view, RebalanceSlots.Plan(view)),
        RemoveShards.Plan,
    ];

    /// <summary>The rules that optimize an otherwise settled cluster. Only the first one with work runs.</summary>
    static readonly Rule[] Improving =
    [
        // This rule deletes and recreates StatefulSets. No other change may be in progress then, as changes record
        // their state in StatefulSet annotations.
        RecreateStatefulSets.Plan,
        FinishVolumeChange.Plan,

        // Before masters are spread over nodes, because a user is waiting for the replica promotion they requested.
        RequestedHandovers.Plan,

        // Before the optional placement rules below, as memory fragmentation reduces how many keys a shard can hold.
        CompactServers.Plan,

        // Last: the cluster works without these. A handover needs no full sync, so it is tried before moving a replica.
        SpreadMasters.Plan,
        MoveReplicas.Plan,
    ];

    /// <summary>The rules that a reconcile plans last, so that their errors and waits block no earlier one.</summary>
    static readonly LateRule[] Finishing =
    [
        (view, _) => RestoreCluster.AnnotateClaims(view),
        (view, plan) => RestoreCluster.Plan(view, isSettled: plan.Build() is { Steps: [], Waits: [] }),
        (view, _) => RestoreInPlace.Plan(view),
        (view, _) => SaveRestoredKeys.Plan(view),
        (view, _) => ServeJobs.Plan(view),
        (view, _) => MarkCatchUp.Await(view),
        (view, _) => EnsureFollower.Plan(view),
        (view, _) => ReportFollower.Plan(view),
        (view, _) => ReportIncompleteImage.ForVolumes(view),
        (view, _) => LabelClaims.Plan(view),
        (view, _) => PublishBinding.Plan(view),
        (view, _) => ProvideServices.Plan(view),
        (view, _) => ExposeServers.Plan(view),
        (view, plan) => Autoscale.Plan(view, plan.Build().IsSettled),
        (view, _) => ReportMaxClients.Plan(view),
        (view, _) => RewriteAofs.Plan(view),

        // Last, so that no rule, not even autoscaling, waits for the pod that archives writes to the backup store.
        (view, _) => EnsureArchiver.Plan(view),
    ];

    /// <summary>The features that poll what raises no watch event. Each returns how often, if at all.</summary>
    static readonly Func<ClusterView, TimeSpan?>[] Polling =
    [
        UsageTracker.FindInterval,
        WorkerSecretSync.FindInterval,
        FencedCondition.FindInterval,
        ArchiveStatus.FindInterval,
        ReportFollower.FindInterval,
    ];

    /// <summary>Plans one reconcile. It is pure and never throws: the same view always gives the same plan.</summary>
    public static Plan Plan(ClusterView view) =>
        RunAll(view) with { Polls = [.. Polling.Select(find => find(view)).OfType<TimeSpan>()] };

    static Plan RunAll(ClusterView view)
    {
        if (view.Spec.Paused)
        {
            return Planning.Plan.Empty;
        }

        var adoption = RuleResult.Join(Adopting.Select(rule => rule(view)));
        if (adoption.Waits.Count > 0)
        {
            return new Plan(adoption.Steps, adoption.Waits, []);
        }

        var plan = NewPlan(view);
        plan.Add(adoption);
        Run(Healing, view, plan);
        Run(Recording, view, plan);
        if (InvalidSpec.Of(view).Count > 0)
        {
            Run(DespiteInvalidSpec, view, plan);
            return plan.Build();
        }

        var healing = plan.Build();
        RunChanges(view, plan);
        Run(Finishing, view, plan);
        return plan.Build() with { Healing = healing };
    }

    /// <summary>
    /// Plans only slot moves, as <see cref="Plan"/> would if no other rule had work. <c>slotwise plan</c> uses this to
    /// predict the moves faster.
    /// </summary>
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
        .. AddressState.Of(view).Canary is { } addresses ? [addresses] : Array.Empty<NewValue>(),
        .. NewCertificate.Of(view),
    ];

    static RuleResult WaitFor(Wait? wait) => wait is null ? RuleResult.Nothing : RuleResult.Of(wait);

    static void Run(Rule[] rules, ClusterView view, PlanBuilder plan)
    {
        foreach (var rule in rules)
        {
            plan.Add(rule(view));
        }
    }

    static void Run(LateRule[] rules, ClusterView view, PlanBuilder plan)
    {
        foreach (var rule in rules)
        {
            plan.Add(rule(view, plan));
        }
    }

    static void RunChanges(ClusterView view, PlanBuilder plan)
    {
        if (plan.Blocker is null
            && Postponing.Select(rule => rule(view)).FirstOrDefault(result => result.Waits.Count > 0) is { } postponed
            && Changing.Concat(Improving).Any(rule => rule(view) is not { Steps: [], Waits: [] }))
        {
            plan.Add(postponed);
        }

        if (plan.Blocker is { } blocker)
        {
            plan.Add(MovePreconditions.Explain(view, blocker));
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
