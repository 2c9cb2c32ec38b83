namespace Slotwise.Reconcilers.State;

/// <summary>Servers that end soon after every start, so that no command reaches them. Only a file can help.</summary>
public static class FailedStarts
{
    /// <summary>A server that ran for longer could read its files.</summary>
    static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    /// <summary>How the servers ended that have failed repeatedly and do not answer now.</summary>
    public static IReadOnlyList<V1ContainerStateTerminated> Of(ClusterView view) =>
    [
        .. from pod in view.Observation.Pods
           where pod is { Server: null, IsTerminating: false, HasEnded: true, Restarts: > 0 }
           let end = pod.LastEnd
           where end is { ExitCode: not 0 } && !(end.FinishedAt - end.StartedAt >= Soon)
           select end,
    ];
}
