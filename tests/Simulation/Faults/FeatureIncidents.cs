namespace Slotwise.Simulation.Faults;

/// <summary>The user applies a RedisBackup.</summary>
public sealed record BackupRequest(string Name, bool IsPinned) : Incident(Kind)
{
    public const string Kind = "back-up";

    protected override IEnumerable<string> Arguments => [Name, IsPinned ? "pinned" : "unpinned"];

    public override void Happen(IWorld world) => world.ApplyBackup(Name, IsPinned);
}

/// <summary>The user deletes a RedisBackup.</summary>
public sealed record BackupDeletion(string Name) : Incident(Kind)
{
    public const string Kind = "delete-backup";

    protected override IEnumerable<string> Arguments => [Name];

    public override void Happen(IWorld world) => world.DeleteBackup(Name);
}

/// <summary>The user applies a RedisRestore, whose spec is JSON without spaces.</summary>
public sealed record RestoreRequest(string Spec) : Incident(Kind)
{
    public const string Kind = "restore";

    protected override IEnumerable<string> Arguments => [Spec];

    public override void Happen(IWorld world) => world.ApplyRestore(Spec);
}

/// <summary>The store of backups refuses every request.</summary>
public sealed record StoreOutage(TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "fail-store";

    public override TimeSpan Lasts => Time;

    protected override IEnumerable<string> Arguments => [Seconds(Time)];

    public override void Happen(IWorld world) => world.FailStore(Time);
}

/// <summary>The processes or the pods of Jobs and followers end.</summary>
public sealed record WorkerLoss(bool ArePodsDeleted) : Incident(Kind)
{
    public const string Kind = "lose-workers";

    protected override IEnumerable<string> Arguments => [ArePodsDeleted ? "pods" : "processes"];

    public override void Happen(IWorld world) => world.LoseWorkers(ArePodsDeleted);
}

/// <summary>The user sets this annotation once, as soon as there is an occasion.</summary>
public sealed record UserAnswer(string Annotation) : Incident(Kind)
{
    public const string Kind = "annotate";

    protected override IEnumerable<string> Arguments => [Annotation];

    public override void Happen(IWorld world) => world.Answer(Annotation);
}

/// <summary>The follower of another cluster closes this one for good.</summary>
public sealed record Succession() : Incident(Kind)
{
    public const string Kind = "hand-over";

    public override void Happen(IWorld world) => world.HandOver();
}

/// <summary>From now on, traffic takes this part of one core.</summary>
public sealed record TrafficChange(int Percent) : Incident(Kind)
{
    public const string Kind = "use-cpu";

    protected override IEnumerable<string> Arguments => [$"{Percent}"];

    public override void Happen(IWorld world) => world.UseCpu(Percent);
}

/// <summary>An application keeps large keys for a while.</summary>
public sealed record MemoryUse(int Megabytes, TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "use-memory";

    public override TimeSpan Lasts => Time;

    protected override IEnumerable<string> Arguments => [$"{Megabytes}", Seconds(Time)];

    public override void Happen(IWorld world) => world.UseMemory(Megabytes, Time);
}

/// <summary>An application keeps one large key, a hash or a string, in the last shard for a while.</summary>
public sealed record LargeKey(string Type, int Megabytes, TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "keep-large-key";

    public override TimeSpan Lasts => Time;

    protected override IEnumerable<string> Arguments => [Type, $"{Megabytes}", Seconds(Time)];

    public override void Happen(IWorld world) => world.KeepLargeKey(Type, Megabytes, Time);
}

/// <summary>The replicas of the next master that receives moved keys lag for a while.</summary>
public sealed record LaggingReplicas(TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "lag-replicas";

    protected override IEnumerable<string> Arguments => [Seconds(Time)];

    public override void Happen(IWorld world) => world.LagReplicas(Time);
}

/// <summary>Applications overwrite so many scattered keys a second on each master, for a while.</summary>
public sealed record WriteFlood(int Rate, TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "flood-writes";

    public override TimeSpan Lasts => Time;

    protected override IEnumerable<string> Arguments => [$"{Rate}", Seconds(Time)];

    public override void Happen(IWorld world) => world.FloodWrites(Rate, Time);
}

/// <summary>An application keeps keys of every module that it may call, for a while.</summary>
public sealed record ModuleUse(TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "use-modules";

    public override TimeSpan Lasts => Time;

    protected override IEnumerable<string> Arguments => [Seconds(Time)];

    public override void Happen(IWorld world) => world.UseModules(Time);
}

/// <summary>Volumes are 80 % full for a while.</summary>
public sealed record VolumeUse(TimeSpan Time) : Incident(Kind)
{
    public const string Kind = "use-volumes";

    public override TimeSpan Lasts => Time;

    protected override IEnumerable<string> Arguments => [Seconds(Time)];

    public override void Happen(IWorld world) => world.UseVolumes(Time);
}
