using System.Net;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>One server of a guarded shard, with the requests to it that are in flight.</summary>
sealed class PolledServer(string pod, Interventions interventions)
{
    readonly StalledReaders _stalled = new();
    Task _sending = Task.CompletedTask;
    Task _sweeping = Task.CompletedTask;

    public MemoryTracker Tracker { get; } = new(pod);

    public StrandedClients Stranded { get; } = new();

    public GuardCommands Commands { get; set; } = null!;

    public bool IsTerminating { get; set; }

    /// <summary>The poll that is in flight, or whose result has not been consumed yet.</summary>
    public Task<PollResult?>? PendingPoll { get; set; }

    /// <summary>Whether the server's last poll failed, so that its last result may be stale.</summary>
    public bool IsUnreachable { get; private set; }

    public (long Fork, TimeSpan ExitsBy)? AbortedFork { get; set; }

    public void Add(PollResult result)
    {
        IsUnreachable = false;
        Tracker.Add(result.At, result.Reply.Info, result.MasterOffset, result.Reply.Settings);
        interventions.Add(Intervention.ClientBuffers, pod, Tracker.EvictedClients);
        if (_stalled.Update(Tracker) is [_, ..] peers)
        {
            // Disconnect clients that stopped reading in the background: a busy server must not delay the next poll.
            _ = DropStalledReadersAsync(peers);
        }
    }

    /// <summary>
    /// Adds the result of a completed poll, if any, to the server's tracker, and returns the tracker.
    /// </summary>
    public MemoryTracker CollectPoll()
    {
        if (PendingPoll is { IsCompleted: true, Result: var result })
        {
            PendingPoll = null;
            IsUnreachable = result is null;
            if (result is not null)
            {
                Add(result);
            }
        }

        return Tracker;
    }

    /// <summary>
    /// Sends commands that protect the server's memory, in the background. Drops them if the previous ones are still in
    /// flight.
    /// </summary>
    public void Send(List<Remedy> remedies)
    {
        if (remedies is not [] && _sending.IsCompleted)
        {
            _sending = Task.WhenAll(remedies.Select(SendAsync));
        }
    }

    public void DropStrandedClients(Func<TimeSpan> now)
    {
        if (_sweeping.IsCompleted && Stranded.TryBeginPoll(now()))
        {
            _sweeping = SweepAsync();
        }

        async Task SweepAsync() => interventions.Add(
            Intervention.StrandedPipeline, pod, await Commands.DropStrandedClientsAsync(Stranded, now));
    }

    async Task DropStalledReadersAsync(List<IPEndPoint> peers) =>
        interventions.Add(Intervention.SocketBuffers, pod, await Commands.DropStalledReadersAsync(peers));

    async Task SendAsync(Remedy remedy)
    {
        var count = await Commands.TrySendAsync(remedy.Command);
        if (remedy.Intervention is { } kind)
        {
            interventions.Add(kind, pod, count);
        }
    }
}

/// <summary>The result of one poll of a server.</summary>
/// <param name="At">When the reply arrived.</param>
/// <param name="MasterOffset">For a replica: its master's replication offset when the poll was sent.</param>
sealed record PollResult(TimeSpan At, PollReply Reply, long MasterOffset);
