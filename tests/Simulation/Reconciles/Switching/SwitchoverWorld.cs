using System.Text.Json;
using Slotwise.Data.Following.Switching;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>
/// One switchover with the real operator, command and state machine. A client writes to the source at every moment,
/// and the laws are checked as often. The operator also dies at every write.
/// </summary>
sealed class SwitchoverWorld(SwitchoverMachine machine, SourceKind kind, int seed, params Blow[] blows) : IDisposable
{
    const double Tick = 0.05;
    const double Round = 0.25;

    readonly List<SimulatedFollower> _followers = [];
    readonly Queue<Blow> _blows = new(blows);
    SimulatedCommand? _command;
    DateTimeOffset _nextPass;
    DateTimeOffset _nextFeed;
    DateTimeOffset _nextOrders;
    Stage _stage;
    bool _wasOpened;

    public ClusterCase Case { get; } = new();

    public Random Random { get; } = new(seed);

    public SwitchoverMachine Machine => machine;

    public PlayedServer Source { get; } =
        new("old", kind == SourceKind.Closable, new("old-replica", kind == SourceKind.Closable));

    public IEnumerable<PlayedServer> SourceServers => [Source, Source.Replica!];

    /// <summary>As the kubelet has brought them.</summary>
    public FollowOrders Orders { get; private set; } = new();

    public string Run => WriteRecord.Read(Secret("orders-credentials"))!.Run!;

    public DateTimeOffset Now => Case.Simulator.Time.GetUtcNow();

    /// <summary>How many points each stage has had since the last blow.</summary>
    public SortedDictionary<Stage, int> Points { get; } = [];

    ServerProcess? Master =>
        Case.Redis.Running.FirstOrDefault(one => one.View is { IsMaster: true, Slots.IsFull: true });

    V1Condition Following => Case.Condition("Following");

    bool IsSettled => _command!.HasEnded && SourceServers.All(server => server.IsUp) && (_wasOpened
        ? Following.Reason == "Promoted" && Master?.IsOpen() == true
        : Case.Cluster.Spec.Follow!.Promote is null && !Orders.Promotes && SourceServers.All(server => server.IsOpen));

    /// <exception cref="BrokenLawException">With what has happened.</exception>
    public void Play()
    {
        Case.Kubernetes.Pace = 0.05;
        Case.Create(ClusterCase.NewCluster(1, 1, spec => spec with { Follow = new() { Address = Source.Name } }));
        Case.RunUntil(() => ReadOrders() is not null, within: 200);
        _followers.Add(new SimulatedFollower(this));
        RunUntil(() => Case.Condition("Promotable").Status == "True");
        Case.CrashAtEveryWrite();

        var way = kind == SourceKind.Closable ? Promotion.CloseSource : Promotion.WritersStopped;
        _command = new SimulatedCommand(Case, way, kind == SourceKind.OpenAndBusy ? [Hazard.Writers.IdIn(Run)] : []);
        RunUntil(() => IsSettled);

        // No follower is needed to keep the source as it is now.
        Restart(Source, after: Round);
        RunFor(2);
        RunUntil(() => IsSettled);
        Assert.Empty(_blows);
        Assert.True(_wasOpened || blows.Length > 0);
    }

    /// <summary>Everything but the follower's main thread goes on for some seconds.</summary>
    public void Pass(double seconds)
    {
        for (; seconds > 0; seconds -= Tick)
        {
            Case.Wait(Math.Min(seconds, Tick));
            if (kind != SourceKind.OpenAndQuiet || _command is null)
            {
                Source.TryWrite();
            }

            if (IsDue(ref _nextFeed, within: 0.2) && Master is { } master && !master.IsOpen())
            {
                _followers[^1].Feed(master);
            }

            if (IsDue(ref _nextPass, within: _stage == Stage.Idle || _stage == Stage.Recovering ? 1 : 0.2))
            {
                Case.Pass();
            }

            if (IsDue(ref _nextOrders, within: 0.3))
            {
                Orders = ReadOrders()!;
            }

            CheckLaws();
        }
    }

    public void Reach(Stage stage)
    {
        if (stage != _stage)
        {
            _stage = stage;
            Case.Simulator.Trace.Add("follower", $"{stage}");
        }

        if (_command is null)
        {
            return;
        }

        Points[stage] = Points.GetValueOrDefault(stage) + 1;
        if (_blows.TryPeek(out var blow) && blow.Stage == stage && blow.Point < Points[stage])
        {
            Case.Simulator.Trace.Add("test", $"{_blows.Dequeue()}");
            Points.Clear();
            Strike(blow.Victim);
        }
    }

    public void Dispose()
    {
        _followers.ForEach(follower => follower.Dispose());
        _command?.Dispose();
    }

    void Strike(Victim victim)
    {
        switch (victim)
        {
            case Victim.Follower or Victim.FollowerGently:
                _followers[^1].End(isGentle: victim == Victim.FollowerGently);
                break;
            case Victim.FollowerReplaced:
                _followers.Add(new SimulatedFollower(this));
                RunFor(DrawOutage());
                break;
            case Victim.Operator:
                _nextPass = Now.AddSeconds(DrawOutage() * 3);
                break;
            case Victim.Command:
                _command!.Kill();
                break;
            case Victim.CommandGently:
                _command!.Interrupt();
                Pass(Random.NextDouble());
                break;
            case Victim.SourceMaster or Victim.SourceReplica:
                Restart(victim == Victim.SourceMaster ? Source : Source.Replica!, DrawOutage());
                break;
            default:
                EndMaster(losesWrite: victim == Victim.ClusterMasterWithWrite);
                break;
        }
    }

    /// <summary>A cluster that has recorded its promotion loses writes as any other cluster does.</summary>
    void EndMaster(bool losesWrite)
    {
        if (losesWrite && Master?.Get(FollowKeys.Report)?.Contains("Promoted", StringComparison.Ordinal) == false)
        {
            Master.Set(ServerKeys.Counter, $"{Source.Writes - 1}");
            Case.Wait(Tick);
        }

        Master?.Kill();
    }

    void Restart(PlayedServer server, double after)
    {
        server.End();
        Case.Simulator.After(TimeSpan.FromSeconds(after), server.Start);
    }

    /// <summary>In seconds. The longest outlasts the command's patience.</summary>
    double DrawOutage() => Random.GetItems([0.001, 0.001, 0.3, 0.3, 2, 2, 5, 28], 1)[0];

    bool IsDue(ref DateTimeOffset next, double within)
    {
        var isDue = Now >= next;
        next = isDue ? Now.AddSeconds(within * Random.NextDouble()) : next;
        return isDue;
    }

    void RunFor(double seconds)
    {
        var end = Now.AddSeconds(seconds);
        RunUntil(() => Now >= end);
    }

    void RunUntil(Func<bool> holds)
    {
        for (var end = Now.AddSeconds(150); !holds(); Pass(Round))
        {
            Expect(Now < end, BrokenLawException.Ends, "nothing settles");
            if (_followers[^1].HasEnded)
            {
                Pass(DrawOutage());
                _followers.Add(new SimulatedFollower(this));
            }

            if (!Orders.IsPromoted)
            {
                _followers[^1].RunRound();
            }
        }
    }

    void CheckLaws()
    {
        var isOpen = Master?.IsOpen() == true;
        var hasAll = !isOpen || Master!.Get(ServerKeys.Counter) == $"{Source.Writes}";
        _wasOpened |= isOpen;
        Expect(
            !(isOpen && Source.IsOpen && kind == SourceKind.Closable), BrokenLawException.OneSide, "both take writes");
        Expect(hasAll || kind == SourceKind.OpenAndBusy, BrokenLawException.NoLoss, "the cluster lacks a write");
        if (Following is { Reason: "Promoted", Message: var claim })
        {
            ExpectTrue(_wasOpened || Master is null, "the status says Promoted");
            ExpectTrue(hasAll || !claim!.Contains("every write has arrived", StringComparison.Ordinal), "all arrived");
            ExpectTrue(!Source.IsOpen || !claim!.Contains("refuses writes", StringComparison.Ordinal), "it is closed");
        }

        if (_command is { HasEnded: true })
        {
            ExpectTrue(!_command.SaysPromoted || Following.Reason is "Promoted" or "SwitchingOver", "exit code 0");
            ExpectTrue(!_command.SaysNotPromoted || !_wasOpened, "the command says that nothing was promoted");
        }

        void ExpectTrue(bool holds, string claim) => Expect(holds, BrokenLawException.Truth, claim);
    }

    void Expect(bool holds, string law, string how)
    {
        if (!holds)
        {
            string?[] lines =
            [
                $"{how}, with {kind}, seed {seed} and {string.Join<Blow>(", ", blows)}", Following.Message,
                _command?.Said, .. Case.Simulator.Trace.Lines.TakeLast(60),
            ];
            throw new BrokenLawException(law, string.Join('\n', lines));
        }
    }

    FollowOrders? ReadOrders() =>
        Secret("orders-slotwise-follower")?.Data!.Single(file => file.Key[0] == 'o').Value is { } json
            ? JsonSerializer.Deserialize(json, FollowJson.Default.FollowOrders)
            : null;

    V1Secret? Secret(string name) => Case.Caches.Secrets.Get(ClusterCase.Key with { Name = name });
}
