using Slotwise.Data;
using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Following.Switching;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>One follower's process. Its switchover and its report are real, and its feed is played.</summary>
sealed class SimulatedFollower : IDisposable
{
    readonly SwitchoverWorld _world;
    readonly SimulatedPorts _ports;
    readonly CancellationTokenSource _stop = new();
    readonly FollowTarget _target;
    readonly SourceFinder _source;
    readonly ReportKey _key;
    (FollowerStatus Board, Reporter Reporter, Switchover Switchover)? _work;
    (DateTimeOffset At, long Writes) _look;
    bool _isKilled;

    public SimulatedFollower(SwitchoverWorld world)
    {
        _world = world;
        _ports = new SimulatedPorts(world, AtPoint);
        _target = new FollowTarget(ListAsync, ReportKey.Script, _ports, _stop.Token);
        _source = new SourceFinder(Address, _ports, _stop.Token);
        _key = new ReportKey(_target.Router, _stop.Token);
    }

    public bool HasEnded => _stop.IsCancellationRequested;

    public void End(bool isGentle)
    {
        _isKilled = !isGentle;
        _stop.Cancel();
    }

    /// <summary>As one round of FollowLoop.</summary>
    public void RunRound()
    {
        var failure = TransferException.Catch(Step);
        if (_work is var (board, reporter, switchover))
        {
            board.RecordProblem(failure ?? switchover.Problem);
            TransferException.Catch(() => reporter.Save(same => same));
            if (HasEnded)
            {
                TransferException.Catch(() => Switchover.Abandon(board.Report, _key.Number, Address, _ports));
            }
        }
    }

    /// <summary>Applies what the source had at the last look, and looks again.</summary>
    public void Feed(ServerProcess master)
    {
        var source = _world.Source;
        if (HasEnded || !source.IsUp || _work?.Board is not { Feeds: [{ IsRetired: false } feed] } board)
        {
            return;
        }

        if (_look.At != default && master.Get(ServerKeys.Counter) != $"{_look.Writes}")
        {
            master.Set(ServerKeys.Counter, $"{_look.Writes}");
            board.RecordWrite();
        }

        feed.RecordRunId(source.RunId);
        board.RecordSynced(SlotSet.Full, _look.At);
        _look = (_world.Now, source.Writes);
    }

    public void Dispose()
    {
        _target.Dispose();
        _source.Dispose();
        _stop.Dispose();
    }

    void Step()
    {
        _work ??= TakeOver();
        var (board, _, switchover) = _work.Value;
        board.SetOrders(_world.Orders);
        switchover.Advance(board.Orders, mayBegin: false);
        if (board.Report.Phase == FollowPhase.Promoted)
        {
            return;
        }

        if (board.Feeds is not [{ IsRetired: false }])
        {
            board.SetFeeds([new FeedState(_source.Find()[0], _ports, CancellationToken.None)]);
        }

        switchover.Advance(board.Orders, mayBegin: true);
    }

    (FollowerStatus, Reporter, Switchover) TakeOver()
    {
        var name = _world.Source.Name;
        var board = new FollowerStatus(name, _key.TakeOver(_world.Run) with { Source = name }, _ports);
        var context = new FollowContext(_ports, _target, board, _stop.Token);
        var reporter = new Reporter(context, _key, _stop.Cancel);
        var steps = new SwitchoverSteps(context, _source, reporter, new(_ports, _stop.Token), () => _world.Orders);
        return (board, reporter, new Switchover(_world.Machine, steps));
    }

    void AtPoint()
    {
        if (!HasEnded)
        {
            _world.Reach(_work?.Switchover.State.Stage ?? Stage.Starting);
        }

        if (_isKilled)
        {
            throw new OperationCanceledException();
        }
    }

    SourceAddress Address() => new(new(_world.Source.Name, 6379));

    Task<IReadOnlyList<ServerAddress>> ListAsync(CancellationToken token) =>
        Task.FromResult<IReadOnlyList<ServerAddress>>(
            [.. _world.Case.Servers.Select(one => new ServerAddress(one.Name, new(one.Address, 6379), null, null))]);
}
