using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Operators;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Workers;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Backups;

public enum JobCourse
{
    EndsWell,
    EndsBadly,
    NeverEnds,
    NeverStarts,
}

/// <summary>Runs the operator's Jobs: a pod starts, does half of its work, and ends, a few seconds apart.</summary>
sealed class JobModel
{
    /// <summary>What a restore writes.</summary>
    public static readonly string[] Keys = [.. Enumerable.Range(0, 40).Select(number => $"restored:{number}")];

    const string Mark = "slotwise_restore\n-- source 20 40 1 2 1";

    readonly ClusterCase _world;
    readonly Store _store;
    readonly HashSet<string> _halfDone = [];

    public JobModel(ClusterCase world, bool hasRestores = false)
    {
        (_world, _store) = (world, world.Kubernetes.Store);
        var process = new Process(world.Simulator, "informers");
        var api = world.Kubernetes.Api.Connect(process, ClusterCase.Operator);
        world.Jobs = new JobInformers(api, [], process.Time, new Random(1), new TraceLog(world.Simulator, "informers"))
        {
            FindImage = (_, out image) => (image = "slotwise") is not null,
        };
        var informers = world.Jobs.All.Concat(hasRestores ? world.Jobs.RestoreInformers : []);
        process.Start(() => Task.WhenAll(informers.Select(informer => informer.RunAsync(default))));
        Tick();
    }

    public JobCourse Course { get; set; }

    /// <summary>How many Jobs that a user has asked for have done all their work.</summary>
    public int Finished { get; private set; }

    /// <summary>The tasks of the backups that the operator has completed after a restore.</summary>
    public List<JobTask> AfterRestores { get; } = [];

    /// <summary>The stage in which the Job of a RedisRestore takes its <see cref="Course"/>.</summary>
    public RestoreStage TurningPoint { get; set; } = RestoreStage.Writing;

    /// <summary>What the Job of a RedisRestore finds.</summary>
    public string Source { get; set; } = InPlacePlay.Foreign;

    public JobTask? LastTask { get; private set; }

    public bool HasBegun => LastTask is not null;

    static V1PodStatus StatusOf(string phase, V1ContainerState state) =>
        new(Phase: phase, ContainerStatuses: [new() { Name = JobObjects.Container, State = state }]);

    void Tick()
    {
        _world.Simulator.After(TimeSpan.FromSeconds(3), Tick);
        foreach (var job in Course == JobCourse.NeverStarts ? [] : _store.List<V1Job>().ToList())
        {
            var pod = _store.List<V1Pod>().SingleOrDefault(one => one.Metadata.IsControlledBy(job.Metadata.Uid));
            if (pod is null)
            {
                Start(job);
            }
            else if (pod.Status!.Phase == "Running" && Work(job) is { } report)
            {
                var end = new V1ContainerStateTerminated(Message: report.ToJson(), FinishedAt: _store.Now);
                var phase = Course == JobCourse.EndsWell ? "Succeeded" : "Failed";
                _store.Write(pod with { Status = StatusOf(phase, new(Terminated: end)) });
            }
        }
    }

    /// <summary>The pod has no spec, so the scheduler and the kubelets leave it alone.</summary>
    void Start(V1Job job)
    {
        var metadata = job.Spec!.Template!.Metadata! with
        {
            Name = $"{job.Metadata.Name}-{_store.Version}",
            NamespaceProperty = job.Metadata.NamespaceProperty,
            OwnerReferences = [Owners.ReferenceTo(job)],
        };
        var pod = _store.Add(new V1Pod { Metadata = metadata });
        _store.Write(pod with { Status = StatusOf("Running", new(Running: new())) });
    }

    JobReport? Work(V1Job job)
    {
        var text = job.Spec!.Template!.Spec!.Containers[0].Env![0].Value!;
        var task = LastTask = JsonSerializer.Deserialize(text, JobJson.Default.JobTask)!;
        if (task.InPlace is { } inPlace)
        {
            return WorkInPlace(job.Metadata.Uid!, inPlace);
        }

        var isFirstHalf = _halfDone.Add(job.Metadata.Uid!);
        if (!isFirstHalf && Course != JobCourse.EndsWell)
        {
            return Course == JobCourse.EndsBadly ? new JobReport("StoreRefused", "the store refuses") : null;
        }

        var secret = JobSecret.Find(task.Cluster, _store.List<V1Secret>());
        var user = task.Source is null ? Credentials.BackupUser : Credentials.RestoreUser;
        Assert.All(_world.Servers, server => Assert.True(server.Users!.LetsIn(user, Credentials.Read(secret, user)!)));
        if (task.Source is not null)
        {
            Restore(isFirstHalf);
        }

        if (isFirstHalf)
        {
            return null;
        }

        var identity = Credentials.Read(secret, JobSecret.IdentityKey)!;
        var isAfterRestore = _store.List<RedisBackup>()
            .Any(backup => job.Metadata.IsControlledBy(backup.Metadata.Uid) && BackupAfterRestore.IsOne(backup));
        AfterRestores.AddRange(isAfterRestore ? [task] : []);
        var id = isAfterRestore ? $"after-{AfterRestores.Count}" : $"backup-{++Finished}";
        var stored = new StoredBackup(id, task.Store, identity, _store.Now, 1, 1, 1);
        return task.Source is null
            ? new JobReport(JobReport.Completed, "") { Backup = stored with { Consistent = true } }
            : new JobReport(JobReport.Restored, "");
    }

    JobReport? WorkInPlace(string job, InPlaceTask task)
    {
        var masters = _world.Servers.Where(server => server.View is { IsMaster: true, Slots.IsEmpty: false }).ToList();
        if (masters.Sum(master => master.View.Slots.Count) != SlotSet.SlotCount)
        {
            return null;
        }

        var play = new InPlacePlay(task, () => _store.List<V1Pod>()
            .Any(pod => pod.Metadata.IsControlledBy(job) && pod.Status!.Phase == "Running"), Source);
        var stage = play.Listen(masters);
        Assert.False(stage == RestoreStage.BackingUp && _world.Servers.Any(server => server.Users!.LetClientsWrite));
        if (stage == RestoreStage.Writing && _halfDone.Add(job))
        {
            return play.Write(masters, isLast: false);
        }

        if (stage == TurningPoint && Course != JobCourse.EndsWell)
        {
            return Course == JobCourse.EndsBadly ? new JobReport("StoreRefused", "the store refuses") : null;
        }

        Finished += stage == RestoreStage.Writing ? 1 : 0;
        return stage == RestoreStage.Writing ? play.Write(masters, isLast: true) : null;
    }

    void Restore(bool isHalf)
    {
        foreach (var keys in Keys[..(isHalf ? 20 : 40)].GroupBy(key => _world.OwnerOf(SlotHash.Of(key))))
        {
            keys.Key.Data.Write(new WriteOperation(WriteKind.Functions) { Functions = isHalf ? [Mark] : [] });
            foreach (var key in keys)
            {
                keys.Key.Data.Write(new WriteOperation(WriteKind.Set, key, new(ClusterCase.ValueOf(key))));
            }
        }
    }
}
