using Slotwise.Entities;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Users;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Tests.Modules;

/// <summary>Clusters of two shards whose image brings the module tally.so.</summary>
static class GivenModules
{
    public const string Tally = "tally.so";

    /// <summary>All servers have the module, and clients may call it.</summary>
    public static Given Loaded(ModuleStage stage, int replicas = 1) => Given.Cluster(2, replicas)
        .MadeFrom(FromImage)
        .Servers(Loads)
        .HasUsers(ClientUsers.Unrestricted with { Modules = ModuleStages.Of([(Tally, stage)]) })
        .Pods((seen, pod) => pod with
        {
            Pod = pod.Pod with { Spec = seen.Objects.StatefulSets[0].Spec!.Template.Spec },
        });

    public static Given Unwanted(ModuleStage stage, int replicas = 1) =>
        Loaded(stage, replicas).Wants(spec => spec with { Modules = null });

    public static RedisClusterSpec FromImage(RedisClusterSpec spec) =>
        spec with { Modules = new() { FromImage = true } };

    public static void Loads(GivenServer server) =>
        server.Config[MissingPrograms.Directive] = $"/run/brings,{Tally}/loads,{Tally}/lacks";

    public static void Brings(GivenServer server) =>
        server.Config[MissingPrograms.Directive] = $"/run/brings,{Tally}/lacks";

    /// <summary>The pod does not ask for the module that its server has.</summary>
    public static Given LeftOver(this Given given, string name) => given.Pod(name, pod =>
        pod with { Pod = pod.Pod with { Spec = pod.Pod.Spec! with { Containers = [] } } });

    public static Given Closed(this Given given) => given.Pods((_, pod) => pod with
    {
        Server = pod.Server! with { Users = [.. pod.Server.Users!.Select(Close)] },
    });

    public static Given WithFiles(this Given given) => given.Pods((seen, pod) =>
    {
        var config = pod.Server!.Config.ToDictionary();
        var stamp = Credentials.Read(seen.CredentialsSecret, CredentialKeys.Stamp.Name);
        config[VolumeReport.Directive] = $"a b c files {stamp}";
        return pod with { Server = pod.Server with { Config = config } };
    });

    public static Given Searched(this Given given, string result) => given.Observed(seen =>
    {
        var secret = seen.CredentialsSecret!;
        var notes = secret.Metadata.Annotations!.ToDictionary();
        notes[SearchProgress.Annotation.Name] = $"{ModuleState.Of(new(seen)).Search! with { Result = result }}";
        var noted = secret with { Metadata = secret.Metadata with { Annotations = notes } };
        return seen with { Objects = seen.Objects with { Secrets = [noted] } };
    });

    static AclUser Close(AclUser user) => DeniedModules.Deny(user, [Tally], []);

    static Given Pods(this Given given, Func<ClusterObservation, PodObservation, PodObservation> change) =>
        given.Observed(seen => seen with { Pods = [.. seen.Pods.Select(pod => change(seen, pod))] });
}
