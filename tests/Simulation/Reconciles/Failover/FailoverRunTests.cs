using System.Net;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.World;
using Slotwise.Tools.Failover;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary><c>slotwise failover</c>, on a machine whose clock is an hour slow.</summary>
public sealed class FailoverRunTests : IDisposable
{
    readonly ClusterCase _world = ClusterCase.Formed(shards: 1);
    readonly CancellationTokenSource _interrupt = new();
    readonly List<string> _said = [];
    readonly Process _terminal;
    readonly string _master;
    readonly string _replica;
    Task<string>? _run;

    public FailoverRunTests()
    {
        _master = _world.Master(0).Name;
        _replica = _world.Replica(0).Name;
        _terminal = new Process(_world.Simulator, "terminal");
        _terminal.Time.WallClockError = TimeSpan.FromHours(-1);
        _terminal.Start(() => Task.WhenAny([_run = RunAsync()]));
    }

    string Outcome => _run!.Exception?.InnerException?.Message ?? (_run.IsCanceled ? _said[^1] : _run.Result);

    string Success => $"{_replica} is the master of shard 0, and {_master} is its replica.";

    public void Dispose() => _interrupt.Dispose();

    [Fact]
    public void It_says_what_it_waits_for_and_ends_when_the_servers_confirm()
    {
        _world.HoldSync(_world.Server(_replica));
        _world.Run(40);
        Assert.False(HasEnded());
        Assert.Contains(_said, line => line.StartsWith("Waiting: ") && line.Contains(_replica));

        _world.HoldSync(_world.Server(_replica), isHeld: false);
        _world.RunUntil(HasEnded);

        Assert.Equal((Success, _replica), (Outcome, _world.Master(0).Name));
    }

    [Theory]
    [InlineData(false, "no operator reacts")]
    [InlineData(true, "timed out after 5 minutes")]
    public void It_gives_up_and_leaves_no_request(bool isWaiting, string words)
    {
        if (isWaiting)
        {
            _world.HoldSync(_world.Server(_replica));
            _world.Run(5);
        }

        _world.WaitUntil(HasEnded, within: 310);

        Assert.Matches($"^{words}.*the request is withdrawn, and {_master} is the master$", Outcome);
        Assert.False(IsRequested());
    }

    [Fact]
    public void An_early_interruption_withdraws_the_request()
    {
        _world.WaitUntil(IsRequested);

        Interrupt();
        _world.Settle();

        Assert.Equal($"Interrupted: the request is withdrawn, and {_master} is the master.", Outcome);
        Assert.Empty(_world.Failovers);
    }

    [Fact]
    public void A_late_interruption_reports_the_failover()
    {
        _world.WaitUntil(IsRequested);
        _world.Pass();
        Assert.False(HasEnded());

        Interrupt();

        Assert.Equal(Success, Outcome);
    }

    [Fact]
    public void A_request_that_cannot_be_withdrawn_has_an_unknown_outcome()
    {
        _world.WaitUntil(IsRequested);
        _world.Kubernetes.Api.Choose = _ => new() { NoAnswer = true };

        Interrupt();

        Assert.StartsWith("Interrupted: it is unknown whether", Outcome);
    }

    [Fact]
    public void A_request_that_a_crashing_operator_lost_is_no_success()
    {
        _world.WaitUntil(IsRequested);
        _world.CrashAtEveryWrite();

        _world.RunUntil(HasEnded);

        Assert.Matches($"have not confirmed.*{_master} is the master", Outcome);
        Assert.Empty(_world.Failovers);
    }

    [Fact]
    public void A_missing_permission_is_named()
    {
        _world.Kubernetes.Api.Choose = _ => new() { Code = HttpStatusCode.Forbidden };

        _world.WaitUntil(HasEnded);

        Assert.EndsWith("allows patch on pods", Outcome);
    }

    bool HasEnded() => _run is { IsCompleted: true };

    bool IsRequested() => RequestedHandoverTests.IsRequested(_world, _replica);

    void Interrupt()
    {
        _terminal.Post(_ => _interrupt.Cancel(), null);
        _world.WaitUntil(HasEnded, within: 28);
    }

    async Task<string> RunAsync()
    {
        var api = _world.Kubernetes.Api.Connect(_terminal, "user");
        var observer = new ClusterObserver(_world.Caches, _world.Redis.NodesFor(ClusterCase.Operator), _terminal.Time)
        {
            Usage = null,
        };
        var goal = FailoverGoal.Of(await ObserveAsync(_interrupt.Token), _replica);
        return await new FailoverRun(api, goal, ObserveAsync, _said.Add, _terminal.Time).RunAsync(_interrupt.Token);

        async Task<ClusterView> ObserveAsync(CancellationToken token) =>
            new(await observer.ObserveAsync(_world.Cluster, token));
    }
}
