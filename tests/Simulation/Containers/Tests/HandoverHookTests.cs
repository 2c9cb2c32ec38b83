using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers.Tests;

/// <summary>The model of prestop.sh takes the same courses as the script, which is tested by the same table.</summary>
public sealed class HandoverHookTests
{
    public static IEnumerable<TheoryDataRow<string>> Rows => HookCourses.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void The_model_takes_the_course(string situation)
    {
        var course = HookCourses.All[situation];
        var simulator = new Simulator(seed: 1);
        var stage = new Stage(simulator, course);
        var tenure = new Tenure(new Volume("run"), new Volume("data"));
        if (course.MasterFor is { } master)
        {
            tenure.Note(isMaster: true, simulator.Now - TimeSpan.FromSeconds(master));
        }

        if (course.StoodDown is { } stoodDown)
        {
            tenure.StandDown(simulator.Now - TimeSpan.FromSeconds(stoodDown));
        }

        var directives = RedisConfig.Directives(stage.Scene.View.Observation.Cluster, memory: null);
        var hook = new HandoverHook(simulator, stage, StartOf(stage, course.Pod), tenure, directives, password: "");

        simulator.Run(async () =>
        {
            hook.Run(() => stage.Act(HookCourse.Ends));
            await Task.Delay(TimeSpan.FromSeconds(course.Until + 0.05), simulator.Time);
        });

        Assert.Equal(course.Acts, string.Join(", ", stage.Acts));
    }

    static ContainerStart StartOf(Stage stage, string name)
    {
        var observation = stage.Scene.View.Observation;
        var pod = observation.Pods.Single(pod => pod.Name == name);
        var files = ConfigMaps.Build(observation.Cluster).Data!;
        return new ContainerStart(
            pod.Pod,
            PodTemplates.Build(observation.Cluster, shard: 0).Spec!.Containers[0],
            pod.Address!,
            pod.NodeName,
            new SortedDictionary<string, Volume>(),
            (_, file) => files.GetValueOrDefault(file),
            host => stage.Scene.Denied.Contains(host) ? null : pod.Address);
    }

    /// <summary>Servers that answer as the scenes of a course say.</summary>
    sealed class Stage(Simulator simulator, HookCourse course) : IRedisServers
    {
        int _scene;

        public List<string> Acts { get; } = [];

        public HookScene Scene => ChangeScene(act: null);

        public void Act(string act, string? pod = null)
        {
            var second = simulator.Now.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
            Acts.Add($"{second} {act} {pod}".Trim());
            ChangeScene(act);
        }

        public IRedisServer Get(RedisEndpoint endpoint, string key, RedisCredentials? credentials) =>
            throw new NotSupportedException();

        public async Task<IRedisSession> OpenAsync(
            RedisEndpoint endpoint,
            RedisCredentials? credentials,
            TimeSpan timeout,
            CancellationToken cancellationToken)
        {
            var server = Scene.View.Members.FirstOrDefault(member => member.Address == endpoint.Host);
            if (server is not null && server.Pod.Name == Scene.Hung)
            {
                await Task.Delay(timeout, simulator.Time, cancellationToken);
                server = null;
            }

            return server is null
                ? throw new RedisConnectionException(endpoint, "no answer")
                : new Session(endpoint, command => Answer(server, command));
        }

        public void Forget(string key)
        {
        }

        string Answer(Reconcilers.State.Member server, RedisCommand command)
        {
            switch (command.Name)
            {
                case "CONFIG SET":
                    Act(command.ArgumentText(3) == "yes" ? HookCourse.StandsAside : HookCourse.StepsBack);
                    return "OK";
                case "CLUSTER FAILOVER":
                    Act(HookCourse.Asks, server.Pod.Name);
                    return "OK";
                default:
                    return HandoverSituations.Ask(server, command.Name);
            }
        }

        HookScene ChangeScene(string? act)
        {
            while (course.Scenes.ElementAtOrDefault(_scene + 1) is { } next
                && (next.After is null ? simulator.Now.TotalSeconds >= next.At : next.After == act))
            {
                _scene++;
            }

            return course.Scenes[_scene];
        }
    }

    sealed class Session(RedisEndpoint endpoint, Func<RedisCommand, string> answer) : IRedisSession
    {
        public RedisEndpoint Endpoint => endpoint;

        public Task<IReadOnlyList<RespValue>> ExecuteAsync(
            IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<RespValue>>([.. commands.Select(Answer)]);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        RespValue Answer(RedisCommand command) => command.Name == "CONFIG GET"
            ? RespValue.Array([.. answer(command).Split('\n').Select(line => RespValue.Text(line))])
            : RespValue.Text(answer(command));
    }
}
