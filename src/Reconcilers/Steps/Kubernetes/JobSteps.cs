namespace Slotwise.Reconcilers.Steps;

/// <summary>Creates a Job or a RedisBackup. Its fixed name keeps a repeated step from creating another.</summary>
public sealed record CreateOnce<T>(T Desired) : IObjectStep, IRepair
    where T : class, IKubernetesObject<T>
{
    public StepLabel Label => new("create-object");

    public string Description => $"create {Desired.Kind} {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        try
        {
            await api.CreateAsync(Desired, cancellationToken);
            return StepOutcome.Done("Created", $"created {Desired.Kind} {Desired.Metadata.Name}");
        }
        catch (KubernetesApiException e) when (e.IsAlreadyExists)
        {
            return StepOutcome.Skipped($"{Desired.Kind} {Desired.Metadata.Name} exists already");
        }
    }
}

/// <summary>Deletes a Job with its pods, which Kubernetes would leave running by default.</summary>
public sealed record DeleteJob(ObjectReference Job) : IObjectStep, IRepair
{
    public StepLabel Label => new("delete-job");

    public string Description => $"delete Job {Job}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var options = new DeleteOptions { PreconditionUid = Job.Uid, PropagationPolicy = "Background" };
        await api.DeleteAsync<V1Job>(Job.Namespace, Job.Name, options, cancellationToken);
        return new StepOutcome(StepResult.Done, $"deleted Job {Job}");
    }
}
