using Microsoft.Extensions.Logging.Abstractions;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Memory;

/// <summary>Runs the guard's loop against a master whose full syncs keep failing under writes.</summary>
public sealed class MemoryGuardTests
{
    const string Master = "orders-0-0";
    const string Replica = "orders-0-1";

    readonly Events _events = new();

    [Fact]
    public void A_delay_that_outlives_the_operator_leaves_the_hook_time_for_a_full_sync() => Run(async (_, master) =>
    {
        await master.FailSyncsAsync(times: 10);

        Assert.InRange(master.Delay, 30, (90 - HandoverLimits.ReservedSeconds) / 2);
    });

    [Fact]
    public void A_terminating_master_delays_no_full_sync() => Run(async (guard, master) =>
    {
        await master.FailSyncsAsync(times: 5);

        guard.BeforePlan(Shard().Server(Master, server => server.IsTerminating = true).Build());
        await master.FailSyncsAsync(times: 2);

        Assert.Equal(0, master.Delay);
        Assert.Empty(guard.AddFindings(Shard().Build().Observation).Memory.Shards);
    });

    [Theory]
    [InlineData("another-uid", false)]
    [InlineData($"{Replica}-uid", true)]
    public void Only_a_new_replica_pod_ends_the_backoff(string uid, bool isDelayed) => Run(async (guard, master) =>
    {
        await master.FailSyncsAsync(times: 5);

        guard.BeforePlan(Shard()
            .Pod(Replica, pod => pod with { Pod = pod.Pod with { Metadata = pod.Pod.Metadata with { Uid = uid } } })
            .Build());
        await master.WaitAsync(seconds: 2);

        Assert.Equal(isDelayed, master.Delay > 0);
    });

    [Fact]
    public void A_loop_that_throws_is_reported_once_and_restarts_by_itself() => Run(async (guard, master) =>
    {
        master.Throws = true;
        await master.WaitAsync(seconds: 10);
        guard.BeforePlan(Shard().Build());

        master.Throws = false;
        await master.FailSyncsAsync(times: 5);

        Assert.StartsWith("WatcherFailed: the operator's MemoryGuard failed", Assert.Single(_events.Lines));
        Assert.NotEqual(0, master.Delay);
    });

    [Fact]
    public void Each_closed_bus_link_is_reported_once()
    {
        var watcher = new ClosedBusLinks();
        (string? Process, int Links)[] answers = [("a", 0), ("a", 2), ("a", 2), (null, 0), ("a", 3), ("b", 3)];

        var reported = answers.Select(answer => watcher.AddFindings(Observe(answer.Process, answer.Links))
            .Memory.Interventions.Where(one => one is { Kind: Intervention.BusBuffer, Pod: Master })
            .Sum(one => one.Count));

        Assert.Equal([0, 2, 0, 0, 1, 3], reported.ToList());

        static ClusterObservation Observe(string? process, int links) => Given.Cluster(1).Pod(Master, pod => pod with
        {
            Server = process is null ? null : pod.Server! with
            {
                Info = RedisInfo.Parse($"run_id:{process}"),
                Cluster = ClusterInfo.Parse($"total_cluster_links_buffer_limit_exceeded:{links}"),
            },
        }).Build().Observation;
    }

    static Given Shard() => Given.Cluster(1)
        .Server(Master, server => server.Info["used_memory"] = "100000000")
        .Server(Replica, server => server.Info["master_link_status"] = "down");

    void Run(Func<MemoryGuard, FailingMaster, Task> test) => VirtualLoop.Run(async time =>
    {
        var (view, master) = (Shard().Build(), new FailingMaster(time));
        var faults = new WatcherFaults(_ => view.Observation.Cluster, _events, time, NullLogger.Instance);
        var guard = new MemoryGuard(master, time, _ => { }, faults.Report);
        guard.BeforePlan(view);
        await test(guard, master);
    });

    sealed class Events : IEventRecorder
    {
        public List<string> Lines { get; } = [];

        public void Record(IKubernetesObject regarding, EventType type, string reason, string action, string message) =>
            Lines.Add($"{reason}: {message}");
    }

    /// <summary>Answers at every address, so the guard finds another server at that of the replica.</summary>
    sealed class FailingMaster(TimeProvider time) : IRedisServers, IRedisServer
    {
        int _forks;

        public int Delay { get; private set; }

        public bool Throws { get; set; }

        public RedisEndpoint Endpoint => default;

        public Task WaitAsync(int seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), time);

        public async Task FailSyncsAsync(int times)
        {
            for (var last = _forks + times; _forks < last; await WaitAsync(seconds: 3))
            {
                _forks++;
            }
        }

        public IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials) => this;

        public async Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), time, cancellationToken);
            return Throws ? throw new InvalidOperationException() : [.. commands.Select(Answer)];
        }

        public Task<IReadOnlyList<RespValue>?> ExecuteIfAsync(
            IReadOnlyList<RedisCommand> queries,
            Func<IReadOnlyList<RespValue>, bool> predicate,
            IReadOnlyList<RedisCommand> commands,
            TimeSpan timeout,
            CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<IRedisSession> OpenAsync(
            RedisEndpoint endpoint, RedisCredentials? credentials, TimeSpan timeout, CancellationToken token) =>
            throw new NotSupportedException();

        public void Forget(string key)
        {
        }

        RespValue Answer(RedisCommand command)
        {
            if (command.Name == "CONFIG SET" && command.ArgumentText(2) == FullSyncBlock.DelayDirective)
            {
                Delay = int.Parse(command.ArgumentText(3));
            }

            return command.Name != "INFO" ? RespValue.Array() : RespValue.Text($"""
                config_file:{RedisConfig.RunDirectory}/{GivenObjects.ClusterUid}/{Master}-uid/redis.conf
                run_id:master
                role:master
                used_memory:100000000
                total_forks:{_forks}
                total_net_input_bytes:{time.GetTimestamp() / 10}
                rdb_bgsave_in_progress:1
                connected_slaves:1
                slave0:ip=10.0.0.1,port=6379,state=wait_bgsave,offset=0,lag=0
                """);
        }
    }
}
