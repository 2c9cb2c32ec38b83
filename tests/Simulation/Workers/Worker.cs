using System.Text.Json;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Workers;

/// <summary>
/// The container of a Job, a follower or an archiver. It reaches servers only by what the operator has put into its
/// Secret: their names, the port, the certificates and a password.
/// </summary>
abstract class Worker : IContainer
{
    static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    readonly ContainerStart _start;
    readonly string _user;

    protected Worker(RunWorld world, ContainerStart start, string user)
    {
        World = world;
        _start = start;
        _user = user;
        world.Simulator.After(Turn, TakeTurn);
    }

    public ContainerEnd? End { get; private set; }

    public Action<ContainerEnd>? Ended { get; set; }

    public bool IsPaused { get; set; }

    protected RunWorld World { get; }

    /// <summary>Null for a container that runs another program.</summary>
    public static IContainer? Start(RunWorld world, ContainerStart start)
    {
        if (start.Container.Env?.FirstOrDefault(variable => variable.Name == JobTask.Variable)?.Value is not { } text)
        {
            return null;
        }

        if (start.Container.Args is [_, ArchiverObjects.Command, _])
        {
            return new PlayedArchiver(world, start);
        }

        if (start.Container.Args is ["follower", ..])
        {
            return new PlayedFollower(world, start, JsonSerializer.Deserialize(text, JobJson.Default.FollowTask)!);
        }

        var task = JsonSerializer.Deserialize(text, JobJson.Default.JobTask)!;
        return task.Source is null ? new PlayedBackup(world, start, task)
            : task.InPlace is { } inPlace ? new PlayedInPlace(world, start, inPlace)
            : new PlayedRestore(world, start, task);
    }

    public void RunPreStop(Action done) => done();

    public virtual void Terminate() => Exit(143, "");

    public void Kill() => Exit(137, "");

    public void LosePower() => Kill();

    public virtual bool Probe(string question) => true;

    /// <summary>The work of one second.</summary>
    protected abstract void Work();

    protected string? ReadFile(string name) => _start.ReadFile("job", name);

    /// <summary>Null unless every slot has one master that lets this container in, and no slot is open.</summary>
    protected List<ServerProcess>? FindMasters()
    {
        if (ReadFile("servers.json") is not { } text || ReadFile(_user) is not { } password)
        {
            return null;
        }

        var told = JsonSerializer.Deserialize(text, JobJson.Default.JobServers)!;
        List<ServerProcess> masters =
        [
            .. from server in World.Servers
               where server.View is { IsMaster: true, IsServing: true, IsLoading: false, Slots.IsEmpty: false }
               where server.View.OpenSlots.Migrating.IsEmpty && World.IsInReach(_start.Address, server)
               where told.Pods.Any(pod => pod.Name == server.Name) && server.ListensOn(told.Port)
               where server.Tls.Admits(told.Port, told.Tls) && server.Users!.LetsIn(_user, password)
               select server,
        ];
        var served = masters.Aggregate(SlotSet.Empty, (all, master) => all.Union(master.View.Slots));
        return served.IsFull && masters.Sum(master => master.View.Slots.Count) == SlotSet.SlotCount ? masters : null;
    }

    protected void Exit(int code, string message)
    {
        if (End is null)
        {
            End = new ContainerEnd(code, code == 0 ? "Completed" : "Error", message);
            Ended?.Invoke(End);
        }
    }

    void TakeTurn()
    {
        if (End is null)
        {
            Work();
            World.Simulator.After(Turn, TakeTurn);
        }
    }
}
