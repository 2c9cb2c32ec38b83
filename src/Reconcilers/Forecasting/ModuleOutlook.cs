using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Forecasting;

/// <summary>What start.sh and the servers do about modules.</summary>
public static class ModuleOutlook
{
    static readonly TimeSpan LongestSearch = TimeSpan.FromSeconds(20);

    /// <summary>Runs the forecast's search for keys on the live servers, without its notes.</summary>
    /// <returns>What the search refuses, or why it has not ended.</returns>
    public static async Task<(Refusal? Refusal, string? Remark)> SearchAsync(
        ClusterObservation observation, StepContext context, CancellationToken cancellationToken)
    {
        if (RemoveModules.Plan(new ClusterView(observation)).Steps is not [SearchForUse search])
        {
            return default;
        }

        var start = context.Time.GetTimestamp();
        var (note, outcome) = (search.From, new StepOutcome(StepResult.Done, ""));
        try
        {
            while (!note.IsDone && outcome.Result == StepResult.Done && IsInTime())
            {
                (note, outcome) = await search.SearchAsync(context, note, cancellationToken);
            }
        }
        catch (RedisException e)
        {
            return (null, $"The search for keys of modules failed ({e.Message}). The plan assumes that none exist.");
        }

        return outcome.Result == StepResult.Refused ? (new Refusal("ModuleInUse", outcome.Message), null)
            : note.IsDone ? default
            : (null, "Not all keys were searched for those of modules. The plan assumes that none exist.");

        bool IsInTime() => context.Time.GetElapsedTime(start) < LongestSearch;
    }

    /// <summary>The report of a new pod, whose image brings what that of the model does.</summary>
    internal static string ReportOf(V1Pod pod, ProjectedNode model)
    {
        var before = PodModules.Read(model.Config);
        var after = before with { Loaded = ModuleLines.Files(ModuleLines.Of(pod.Spec), before.Brought) };
        var lacking = model.Config.GetValueOrDefault(LackingPrograms.Directive, "").Split('/')[^1];
        return $"{after.Report}/{lacking}";
    }

    /// <summary>The users as a step gives them to this server.</summary>
    internal static List<AclUser> UsersFor(ProjectedNode node, SetUsers step)
    {
        List<string> closed = [.. step.Closed.Where(on => on.Server.Pod == node.Name).Select(on => on.File)];
        return [.. step.Changes.Select(change => ClosedModules.Close(change.User, closed, commands: []))];
    }

    internal static void EndSearch(ProjectedCluster cluster, SearchForUse step, string result) =>
        cluster.Objects.Note<V1Secret>(
            step.Secret.Name, [new(ClusterMetadata.ModuleSearchAnnotation, $"{step.From with { Result = result }}")]);

    /// <summary>Whether search indexes reach the target of a move by themselves.</summary>
    internal static bool DoIndexesTravel(ProjectedNode node, RedisClusterSpec spec) => node.Version switch
    {
        { IsValkey: true } => spec.Config.Keys.Append(ModuleLines.Of(spec.Modules))
            .Any(words => words.Contains("use-coordinator", StringComparison.Ordinal)),
        var redis => redis is { Major: > 8 } or { Major: 8, Minor: >= 4 },
    };
}
