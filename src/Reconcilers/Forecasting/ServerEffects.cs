using Slotwise.Reconcilers.Addresses;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Trials;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Forecasting;

/// <summary>What steps on servers leave behind when they succeed. Repairs need none: the copy is whole.</summary>
static class ServerEffects
{
    /// <returns>False for a step of another sort.</returns>
    public static bool TryApply(ProjectedCluster cluster, IStep step)
    {
        Action? effect = step switch
        {
            NoteTrials note => () => Note(cluster, note),
            GiveValue give => () => Give(cluster, give),
            PassTrial pass => () => Note(cluster, pass.Passed),
            ConfigureServers configure => () => Configure(cluster, configure),
            Announce set => () => Set(cluster, [set.Server], [new(set.Directive, set.Value)]),
            AnnounceAddress set when cluster.Find(set.Server.Pod) is { } node => () => node.Service = set.Service,
            SetTls set => () => Set(cluster, [set.Server], set.Directives),
            SwitchLinks links => () => Set(cluster, links.Servers, links.To.Directives),
            SetUsers set => () => SetUsers(cluster, set),
            SearchForUse search => () => ModuleOutlook.EndSearch(cluster, search, SearchNote.Done),
            SetOwnPasswords set when cluster.Find(set.Server.Pod) is { } node => () => SetPasswords(node, set.Logins),
            AnnotatePod { Name: ClusterMetadata.CredentialsAnnotation } refresh
                when cluster.Find(refresh.Pod.Name) is { } node => () => ReportFiles(node, refresh.Value.Split(' ')[0]),
            ReplacePod replace when cluster.Find(replace.Name) is { } node => () => Replace(cluster, node),
            Handover handover when Find(handover.Master) is { } master && Find(handover.Candidate) is { } successor =>
                () => HandOver(cluster, handover, master, successor),
            MoveSlots move when Find(move.Source) is { } source && Find(move.Target) is { } target =>
                () => Move(source, target, move.Slots.Intersect(source.Slots)),
            CopyFunctions copy when Find(copy.From) is { } source && Find(copy.To) is { } target =>
                () => target.Data = target.Data with { Functions = source.Data.Functions },
            ForbidElection forbid when cluster.Find(forbid.Replica.Pod) is { } node => () => node.IsExcluded = true,
            AllowElection allow when cluster.Find(allow.Server.Pod) is { } node => () => node.IsExcluded = false,
            _ => null,
        };
        effect?.Invoke();
        return effect is not null;

        ProjectedNode? Find(NodeReference node) => cluster.Find(node.Server.Pod);
    }

    static void Note(ProjectedCluster cluster, NoteTrials step) =>
        cluster.Objects.Note<V1ConfigMap>(step.Map.Name, [new(ClusterMetadata.TrialsAnnotation, step.After.Text)]);

    static void Give(ProjectedCluster cluster, GiveValue step)
    {
        Note(cluster, step.Note);
        TryApply(cluster, step.Give);
    }

    static void Configure(ProjectedCluster cluster, ConfigureServers step)
    {
        var notes = step.Notes;
        var trial = cluster.Find(step.Changes[0].Servers[0].Pod);
        foreach (var change in step.Changes)
        {
            if (DirectiveOutlook.IsStartOnly(change.Name, trial?.Version))
            {
                notes = notes.WithFixed(change.Name);
            }
            else
            {
                Set(cluster, change.Servers, [new(change.Name, change.Value)]);
            }
        }

        ObjectEffects.NoteDirectives(cluster.Objects, step.Map, notes);
    }

    static void Set(
        ProjectedCluster cluster,
        IReadOnlyList<ServerReference> servers,
        IReadOnlyList<KeyValuePair<string, string>> directives)
    {
        var pods = new SortedSet<string>(servers.Select(server => server.Pod), StringComparer.Ordinal);
        foreach (var node in cluster.Nodes.Where(node => pods.Contains(node.Name)))
        {
            node.Config = ProjectedObjects.With(node.Config, directives!);
        }
    }

    static void SetUsers(ProjectedCluster cluster, SetUsers step)
    {
        var users = step.Changes.Select(change => change.User).ToList();
        var gone = users.Select(user => user.Name).Concat(step.Surplus).ToList();
        var readings = step.Readings;
        foreach (var node in cluster.Nodes)
        {
            var given = ModuleOutlook.UsersFor(node, step);
            node.Users = node.Users is null ? null : [.. node.Users.Where(user => !gone.Contains(user.Name)), .. given];
            readings = users.Zip(given).Aggregate(readings, (known, user) => known.With(user.First, user.Second));
        }

        cluster.Objects.Note<V1Secret>(step.Secret.Name, [new(ClusterMetadata.UserRulesAnnotation, $"{readings}")]);
    }

    static void SetPasswords(ProjectedNode node, IReadOnlyList<OwnLogin> logins) => node.Users =
    [
        .. from user in node.Users ?? []
           let hashes = logins.FirstOrDefault(login => login.User == user.Name)?.Accepted ?? user.LoginWords
           select user with { Login = string.Join(' ', hashes.Order(StringComparer.Ordinal)) },
    ];

    static void ReportFiles(ProjectedNode node, string stamp) => node.Config = ProjectedObjects.With(
        node.Config, [new(VolumeReport.Directive, $"{{title}} {{listen-addr}} {{server-mode}} files {stamp}")]);

    /// <summary>A master without a replica comes back from its volume, with its slots.</summary>
    static void Replace(ProjectedCluster cluster, ProjectedNode node)
    {
        cluster.End(node);
        if (!node.Slots.IsEmpty)
        {
            cluster.RunStatefulSets(pace: null);
            Succeed(node, cluster.Find(node.Name)!);
        }
    }

    static void HandOver(ProjectedCluster cluster, Handover step, ProjectedNode master, ProjectedNode successor)
    {
        Succeed(master, successor);
        successor.VoteRequests++;
        cluster.Objects.Note<V1StatefulSet>(
            step.Set.Name, [new(ClusterMetadata.FailoverAnnotation, step.History.ToString())]);
    }

    static void Succeed(ProjectedNode master, ProjectedNode successor)
    {
        (successor.IsMaster, successor.Slots, successor.Data) = (true, master.Slots, master.Data);
        (master.IsMaster, master.Slots) = (false, SlotSet.Empty);
    }

    static void Move(ProjectedNode source, ProjectedNode target, SlotSet slots)
    {
        var share = source.Data.Keys == 0 ? 0 : (double)slots.Count / Math.Max(1, source.Slots.Count);
        var (keys, bytes) = ((long)Math.Round(source.Data.Keys * share), (long)Math.Ceiling(source.Data.Bytes * share));
        source.Data = source.Data with { Keys = source.Data.Keys - keys, Bytes = source.Data.Bytes - bytes };
        target.Data = target.Data with { Keys = target.Data.Keys + keys, Bytes = target.Data.Bytes + bytes };
        (source.Slots, target.Slots) = (source.Slots.Except(slots), target.Slots.Union(slots));
    }
}
