using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>What goes on around a pod while its preStop hook runs, and what the hook must do.</summary>
/// <param name="Pod">The pod that is deleted.</param>
/// <param name="Scenes">The states of the world, one after the other.</param>
/// <param name="Acts">All that the hook does, each act with its time in seconds. Answers take no time.</param>
sealed record HookCourse(string Pod, IReadOnlyList<HookScene> Scenes, string Acts)
{
    public const string StandsAside = "stands aside";
    public const string StepsBack = "steps back";
    public const string Asks = "asks";
    public const string Ends = "ends";

    /// <summary>The second after which the hook is not watched any more.</summary>
    public int Until { get; init; } = 100;

    /// <summary>How many seconds before the hook the server gave its slots away; null if it never did.</summary>
    public double? StoodDown { get; init; }

    /// <summary>For how many seconds before the hook the probe has seen a master; null if it has not.</summary>
    public double? MasterFor { get; init; }
}

/// <summary>A state of the world.</summary>
/// <param name="World">What the servers answer. The port of a silent one is closed.</param>
sealed record HookScene(Given World)
{
    /// <summary>It begins at this second, once the scene before it has begun.</summary>
    public int At { get; init; }

    /// <summary>If set, it begins right after this act of the hook instead.</summary>
    public string? After { get; init; }

    /// <summary>A pod whose server accepts connections and answers nothing.</summary>
    public string? Hung { get; init; }

    /// <summary>The names that the name server denies.</summary>
    public IReadOnlyList<string> Denied { get; init; } = [];

    public ClusterView View { get; } = World.Build();
}
