using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.Addresses;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Storage;
using Slotwise.Reconcilers.Trials;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Forecasting;

/// <summary>Says what the steps of one pass do, and why.</summary>
sealed class ActionWords(ClusterView view)
{
    const string Differs = "it differs from what the spec asks for";
    const string Access = "spec.access";
    const string Announced = "spec.announce";

    string Cluster => view.Observation.Key.Name;

    string Shards => $"spec.shards is {view.Spec.Shards}";

    string Replicas => $"spec.replicasPerShard is {view.Spec.ReplicasPerShard}";

    /// <summary>Nothing for a step that only writes the operator's notes.</summary>
    public IEnumerable<ForecastAction> Of(IStep step) => step switch
    {
        ApplyObject<V1StatefulSet> apply => [CreateShard(apply)],
        ApplyObject<V1Service> apply => [Apply(step, apply.Desired, view.Observation.Objects.Services, Differs)],
        ApplyObject<V1NetworkPolicy> apply =>
            [Apply(step, apply.Desired, view.Observation.Objects.NetworkPolicies, Differs)],
        ApplyExternalService apply => [Expose(step, apply.Desired, view.Observation.Objects.Services)],
        ApplyObject<V1Secret> apply => [Expose(step, apply.Desired, view.Observation.Objects.Secrets)],
        ApplyObject<V1Deployment> apply => [Expose(step, apply.Desired, [view.Observation.Gateway.Deployment])],
        ApplyObject<V1PodDisruptionBudget> apply when ClusterMetadata.ShardOf(apply.Desired.Metadata) is null =>
            [Expose(step, apply.Desired, view.Observation.Objects.DisruptionBudgets)],
        ApplyPodService apply =>
            [Apply(step, apply.Desired, view.Observation.Objects.Services, Announced) with { Reason = Announced }],
        DeleteObject<V1Service> delete when PodServices.PodOf(Cluster, delete.Name) is not null =>
            [Delete(delete, view.Observation.Objects.Services) with { Reason = Announced }],
        DeleteObject<V1Service> delete => [Delete(delete, view.Observation.Objects.Services) with { Reason = Access }],
        RemoveGateway => [new(step, ActionKind.Delete, step.Description, Access)],
        ApplyObject<V1PodDisruptionBudget> apply =>
            [Apply(step, apply.Desired, view.Observation.Objects.DisruptionBudgets, Replicas)],
        ApplyObject<V1ConfigMap> apply =>
            [Apply(step, apply.Desired, view.Observation.Objects.ConfigMaps, "pods read their settings from it")],
        ApplyObject<V1Certificate> apply =>
            [Apply(step, apply.Desired, view.Observation.Certificates.Values, Differs) with { Reason = "spec.tls" }],
        ApplyBinding when PublishBinding.Find(view) is null => [],
        ApplyBinding apply => [Apply(step, apply.Desired, view.Observation.Objects.Secrets, "applications read it")],
        ApplyCredentials apply => ApplySecrets(apply),
        DeleteObject<V1StatefulSet> delete => [Delete(delete, view.Observation.Objects.StatefulSets)],
        DeleteObject<V1PodDisruptionBudget> delete => [Delete(delete, view.Observation.Objects.DisruptionBudgets)],
        DeleteObject<V1PersistentVolumeClaim> delete =>
            [Delete(delete, view.Observation.Objects.Claims) with { Reason = "spec.storage.whenScaled is Delete" }],
        ChangeStatefulSet { Replicas: { } pods } change => [Resize(step, change.Set.Name, pods)],
        RetirePods retire => [Resize(step, retire.Change.Set.Name, retire.Change.Replicas!.Value)],
        ChangeTemplate change => [Change<V1StatefulSet>(step, change.Set.Name, "the pod template", change.Reason)],
        ReplaceStatefulSet replace =>
            [Change<V1StatefulSet>(step, replace.Set.Name, "the claim template", replace.Purpose)],
        GrowClaims grow => grow.Claims.Select(claim =>
            Change<V1PersistentVolumeClaim>(step, claim.Name, "the size", $"spec.storage.size is {grow.Size}")),
        ChangeOwners<V1PersistentVolumeClaim> change =>
            [Change<V1PersistentVolumeClaim>(step, change.Observed.Name!, "the owner", "spec.storage.whenDeleted")],
        ConfigureServers configure => Configure(configure),
        SearchForUse => [new(step, ActionKind.Configure, step.Description, "a module with keys is not removed")],
        SetUsers when ModuleState.Of(view).Files.Count > 0 =>
            [new(step, ActionKind.Configure, step.Description, "spec.modules, spec.auth or spec.users")],
        SetUsers or AllowManagingUsers =>
            [new(step, ActionKind.Configure, step.Description, "spec.auth, spec.users, spec.metrics or spec.access")],
        SetOwnPasswords => [new(step, ActionKind.Configure, "set the operator's passwords", "their Secret was edited")],
        Announce { Directive: CopyHold.Delay } => [],
        AnnounceAddress { Service: not null } when AddressState.Of(view).File.AreAnnounced => [],
        AnnounceAddress => [new(step, ActionKind.Configure, "change the address that servers announce", Announced)],
        Announce set => [new(step, ActionKind.Configure, $"give each server its {set.Directive}", "clients need it")],
        SetTls => [new(step, ActionKind.Configure, "change TLS on running servers", "spec.tls")],
        SwitchLinks => [new(step, ActionKind.Configure, step.Description, "spec.tls")],
        CopyFunctions => [new(step, ActionKind.Configure, step.Description, "functions do not move with slots")],
        ForbidElection forbid =>
            [new(step, ActionKind.Configure, $"keep {forbid.Replica} out of elections", "it is older than its master")],
        AllowElection => [new(step, ActionKind.Configure, step.Description, "it is not older than its master")],
        ReplacePod replace =>
            [new(step, ActionKind.ReplacePod, $"replace pod {replace.Name}", replace.Reason) { Pods = [replace.Name] }],
        Handover handover => [HandOver(handover)],
        MoveSlots move => [Move(move)],
        GiveValue trial => Of(trial.Give),
        PassTrial or NoteTrials => [],
        ChangeStatefulSet or ChangeDirectiveNotes or ChangeClaim or ForgetSavedSet => [],
        AskAboutMissingPod or MarkServingPod => [],
        AnnotatePod { Name: ClusterMetadata.FilesAnnotation or ClusterMetadata.FailedWithAnnotation } => [],
        AnnotatePod { Name: ClusterMetadata.CredentialsAnnotation } => [],
        _ => [new(step, ActionKind.Repair, step.Description, "the cluster is not whole")],
    };

    ForecastAction Apply<T>(IStep step, T desired, IEnumerable<T?> live, string reason)
        where T : class, IKubernetesObject<T>
    {
        var name = desired.Metadata.Name!;
        var isNew = live.All(obj => obj?.Metadata.Name != name);
        var why = ClusterMetadata.ShardOf(desired.Metadata) is { } shard && view.StatefulSet(shard) is null ? Shards
            : isNew && desired is not V1PodDisruptionBudget ? "it is missing"
            : reason;
        var text = $"{(isNew ? "create" : "change")} {desired.Kind} {name}";
        return new(step, isNew ? ActionKind.Create : ActionKind.Change, text, why)
        {
            Target = ProjectedObjects.KeyOf<T>(name),
        };
    }

    ForecastAction Expose<T>(IStep step, T desired, IEnumerable<T?> live)
        where T : class, IKubernetesObject<T> => Apply(step, desired, live, Access) with { Reason = Access };

    IEnumerable<ForecastAction> ApplySecrets(ApplyCredentials step)
    {
        var secrets = view.Observation.Objects.Secrets;
        if (step.NeedsClientPassword)
        {
            var auth = Apply(step, Credentials.BuildAuthSecret(step.Cluster, ""), secrets, Differs);
            yield return auth with { Reason = "spec.auth needs a password" };
        }

        var credentials = Credentials.BuildSecret(step.Cluster, "", "");
        yield return Apply(step, credentials, secrets, "pods read their users and certificates from it");
    }

    ForecastAction CreateShard(ApplyObject<V1StatefulSet> step)
    {
        var create = Apply(step, step.Desired, view.Observation.Objects.StatefulSets, Differs);
        var pods = PodsOf(step.Desired, 0, step.Desired.Spec!.Replicas ?? 1);
        return create with { Text = $"{create.Text} with {Words(pods)}", Pods = pods };
    }

    ForecastAction Resize(IStep step, string name, int after)
    {
        var set = view.Observation.Objects.StatefulSets.First(set => set.Metadata.Name == name);
        var before = set.Spec!.Replicas ?? 1;
        var pods = PodsOf(set, Math.Min(before, after), Math.Max(before, after));
        var (kind, verb) = after > before ? (ActionKind.AddPods, "add") : (ActionKind.RemovePods, "remove");
        return new(step, kind, $"{verb} {Words(pods)}", WhyFewer(set))
        {
            Target = ProjectedObjects.KeyOf<V1StatefulSet>(name),
            Pods = pods,
        };
    }

    ForecastAction Delete<T>(DeleteObject<T> step, IReadOnlyList<T> live)
        where T : class, IKubernetesObject<T> =>
        new(step, ActionKind.Delete, step.Description, WhyFewer(live.First(obj => obj.Metadata.Name == step.Name)))
        {
            Target = ProjectedObjects.KeyOf<T>(step.Name),
        };

    static ForecastAction Change<T>(IStep step, string name, string part, string reason)
        where T : class, IKubernetesObject<T> =>
        new(step, ActionKind.Change, $"change {part} of {KubernetesKind.Of<T>().Kind} {name}", reason)
        {
            Target = ProjectedObjects.KeyOf<T>(name),
        };

    /// <summary>A directive that servers take only when they start shows as the reason for new pods.</summary>
    IEnumerable<ForecastAction> Configure(ConfigureServers step) =>
        from change in step.Changes
        where !DirectiveOutlook.IsStartOnly(change.Name, ServerVersion.Of(TrialOf(step).Server.Info))
        let lacking = ConfigState.Of(view).Lacking(change.Name, change.Value)
        let servers = lacking is [var only] ? only.Pod.Name : $"{lacking.Count} running servers"
        let topic = $"set {change.Name} {ConfigSyntax.Write(change.Name, change.Value)}"
        let reason = view.Spec.Config.Keys.Contains(change.Name, StringComparer.OrdinalIgnoreCase) ? "spec.config"
            : ConfigState.Of(view).Wanted.ContainsKey(change.Name) ? "the operator's value for this spec"
            : "the server's default applies again"
        select new ForecastAction(step, ActionKind.Configure, $"{topic} on {servers}", reason) { Topic = topic };

    /// <summary>The server that is asked first, and speaks for all.</summary>
    public Member TrialOf(ConfigureServers step) =>
        view.Members.First(member => member.Pod.Name == step.Changes[0].Servers[0].Pod);

    ForecastAction HandOver(Handover step)
    {
        var master = view.Find(step.Master.Id)!;
        var isOutdated = RollState.Of(view).Shards.Any(shard => shard.Outdated.Contains(master.Pod));
        var reason = master.Ordinal >= view.Spec.NodesPerShard ? $"{master} is to be removed"
            : isOutdated ? $"{master} is to be replaced"
            : view.Find(step.Candidate.Id)?.Shard != master.Shard ? $"{master} serves the slots of another shard"
            : "masters share a host or a zone";
        return new(step, ActionKind.Handover, $"hand over from {master} to {step.Candidate}", reason)
        {
            Pods = [master.Pod.Name, step.Candidate.Server.Pod],
        };
    }

    ForecastAction Move(MoveSlots step)
    {
        var (source, target) = (view.Find(step.Source.Id)!, view.Find(step.Target.Id)!);
        var size = MoveSize.Of(source, step.Slots.Count);
        var move = new ForecastMove(source.Shard, target.Shard, step.Slots, size, MemoryCheck.RoomBehind(view, target));
        var reason = !step.Reshapes ? "an earlier move was interrupted"
            : SlotPlan.Of(view)?.Kind == OperationKind.Rebalancing ? "the slots are spread unevenly"
            : Shards;
        return new(step, ActionKind.MoveSlots, Describe(move), reason) { Move = move };
    }

    /// <summary>One action for two moves between the same shards.</summary>
    public static ForecastAction Join(ForecastAction earlier, ForecastMove later)
    {
        var move = earlier.Move! with
        {
            Slots = earlier.Move.Slots.Union(later.Slots),
            Size = MoveSize.Sum([earlier.Move.Size, later.Size]),
        };
        return earlier with { Text = Describe(move), Move = move };
    }

    static string Describe(ForecastMove move) => string.Create(
        CultureInfo.InvariantCulture,
        $"move {move.Size.Slots:N0} slot{(move.Size.Slots == 1 ? "" : "s")} from shard {move.From} to shard {move.To}");

    string WhyFewer(IKubernetesObject ofShard) =>
        ClusterMetadata.ShardOf(ofShard.Metadata) >= view.Spec.Shards ? Shards : Replicas;

    List<string> PodsOf(V1StatefulSet set, int first, int end) =>
    [
        .. from ordinal in Enumerable.Range(first, end - first)
           select ClusterNames.Pod(Cluster, ClusterMetadata.ShardOf(set.Metadata)!.Value, ordinal),
    ];

    static string Words(List<string> pods) => $"{(pods.Count == 1 ? "pod" : "pods")} {string.Join(", ", pods)}";
}
