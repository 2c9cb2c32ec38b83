using System.Net;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>One server of a guarded shard, with the requests to it that are in flight.</summary>
sealed class PolledServer(string pod, Interventions interventions)
{
    readonly StalledReaders _stalled = new();
    Task _sending = Task.CompletedTask;
    Task _sweeping = Task.CompletedTask;

    public ServerTrack Track { get; } = new(pod);

    public StrandedClients Stranded { get; } = new();

    public GuardCommands Commands { get; set; } = null!;

    /// <summary>A poll whose answer has not been taken yet.</summary>
    public Task<Answer?>? Asking { get; set; }

    /// <summary>Whether its last poll has failed, so that its last answer may be outdated.</summary>
    public bool IsUnreachable { get; private set; }

    public (long Fork, TimeSpan EndsBy)? GivenUp { get; set; }

    public void Add(Answer answer)
    {
        IsUnreachable = false;
        Track.Add(answer.At, answer.Reading.Info, answer.MasterOffset, answer.Reading.Settings);
        interventions.Add(Intervention.ClientBuffers, pod, Track.EvictedClients);
        if (_stalled.Follow(Track) is [_, ..] peers)
        {
            // The answer of a busy server must not delay the next poll.
            _ = DropStalledReadersAsync(peers);
        }
    }

    /// <summary>The track, with the answer that has come meanwhile.</summary>
    public ServerTrack Take()
    {
        if (Asking is { IsCompleted: true, Result: var answer })
        {
            (Asking, IsUnreachable) = (null, answer is null);
            if (answer is not null)
            {
                Add(answer);
            }
        }

        return Track;
    }

    /// <summary>Sends remedies, unless the server still works on the previous ones.</summary>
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

/// <param name="At">When it came.</param>
/// <param name="Reading">What the server said.</param>
/// <param name="MasterOffset">For a replica: the offset of its master when the question was sent.</param>
sealed record Answer(TimeSpan At, Reading Reading, long MasterOffset);
