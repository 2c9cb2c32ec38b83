using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Observed.GivenExporters;

namespace Slotwise.Reconcilers.Tests.Provisioning;

/// <summary>An exporter that does not run is reported, stops an update, and counts for nothing else.</summary>
public sealed class ReportExportersTests
{
    const string Pod = "orders-1-1";
    const string Image = $"spec.metrics.image is {RedisClusterMetrics.DefaultImage}, and the exporter of {Pod}";
    const string OrDisable = ", or set spec.metrics.enabled to false";
    const string LacksMemory = $"spec.metrics.resources.limits.memory is 128Mi, and the exporter of {Pod} runs out of memory: raise it{OrDisable}";
    const string Ends = $"{Image} keeps exiting with code 2: see why with kubectl logs {Pod} -c exporter --previous and correct the image{OrDisable}";

    static readonly V1ContainerStatus Ended = new()
    {
        Name = RedisClusterMetrics.ContainerName,
        State = new V1ContainerState { Terminated = new V1ContainerStateTerminated { ExitCode = 2 } },
    };

    static readonly RuleTable Table = new(view => ReportExporters.Plan(view).Refusals.Select(refusal => refusal.Message))
    {
        { "all run", Exporting() },
        { "one is being created", Exporting().ExporterIs(Waiting("ContainerCreating"), Pod) },
        { "one has ended for the first time", Exporting().ExporterIs(Ended, Pod) },
        { "one has ended again", Exporting().ExporterIs(Ended with { RestartCount = 1 }, Pod), Ends },
        { "one waits for its next start", Exporting().ExporterIs(Crashing("Error", 2), Pod), Ends },
        {
            "its image cannot be pulled",
            Exporting().ExporterIs(NoImage, Pod),
            $"{Image} does not start (ImagePullBackOff: the kubelet's words): correct the image or spec.imagePullSecrets{OrDisable}"
        },
        { "it runs out of memory", Exporting().ExporterIs(Crashing("OOMKilled", 137), Pod), LacksMemory },
        {
            "it has too little memory to start",
            Exporting().ExporterIs(Waiting("RunContainerError", "runc create failed: unable to set memory limit to 2097152"), Pod),
            LacksMemory
        },
        { "its pod is being deleted", Exporting().Server(Pod, pod => pod.IsTerminating = true).ExporterIs(Crashing("Error", 2), Pod) },
        { "the spec has another image already", Exporting().Wants(OtherImage).ExporterIs(NoImage, Pod) },
    };

    /// <summary>What all rules together do, besides writing notes and labels.</summary>
    static readonly RuleTable Passes = new(view =>
        Rules.Plan(view).Steps.Where(step => step is not MarkServingPod).Select(step => step.Description)
            .Where(step => !step.StartsWith("record ", StringComparison.Ordinal)))
    {
        { "all run", Exporting() },
        { "that of a master does not run: nobody takes over, and nothing is replaced", Exporting().ExporterIs(NoImage, "orders-1-0") },
        { "none runs: the Service must not be empty", Exporting(1).ExporterIs(NoImage, "orders-0-0", "orders-0-1"), "apply Service orders" },
        { "the first pod of an update runs", Adding().Rolled(0, 1), "have orders-0-1 take over from orders-0-0" },
        { "the exporter in the first pod of an update does not run", Adding().Rolled(0, 1).ExporterIs(NoImage, "orders-0-1") },
        { "the first shard of an update runs", Adding().Rolled(0, 0, 1), "change the pod template of StatefulSet orders-1: exporter added" },
        { "an exporter in the first shard of an update does not run", Adding().Rolled(0, 0, 1).ExporterIs(NoImage, "orders-0-0") },
        {
            "the image is corrected: the shard with the broken pod comes first",
            Exporting().Wants(OtherImage).ExporterIs(NoImage, Pod),
            $"change the pod template of StatefulSet orders-1: exporter image {RedisClusterMetrics.DefaultImage} -> other"
        },
        {
            "the image is corrected: the broken pod is replaced",
            Exporting().Wants(OtherImage).Rolled(1).ExporterIs(NoImage, Pod),
            $"replace {Pod}: pod template"
        },
        {
            "the image is corrected: a server that does not answer is left alone",
            Exporting().Wants(OtherImage).Rolled(1).Silent(Pod).ExporterIs(NoImage, Pod)
        },
        {
            "the exporters are taken out",
            Exporting().Wants(NoMetrics),
            "apply NetworkPolicy orders-bus",
            "change the pod template of StatefulSet orders-0: exporter removed"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Situations => Table.Rows;

    public static IEnumerable<TheoryDataRow<string>> PassSituations => Passes.Rows;

    [Theory]
    [MemberData(nameof(Situations))]
    public void The_message_names_field_value_and_remedy(string situation) => Table.Check(situation);

    [Theory]
    [MemberData(nameof(PassSituations))]
    public void A_pass_does(string situation) => Passes.Check(situation);

    [Fact]
    public void The_cluster_is_stalled_and_all_its_nodes_are_ready()
    {
        var view = Exporting().ExporterIs(NoImage, "orders-0-0", Pod).Build();

        var status = StatusBuilder.Build(view, Rules.Plan(view), Array.Empty<(IStep, StepOutcome)>());

        Assert.Equal("6/6", status.Ready);
        Assert.Equal("True", status.Conditions.Single(condition => condition.Type == Conditions.Ready).Status);
        Assert.Equal("ExporterFailing", status.Conditions.Single(condition => condition.Type == Conditions.Stalled).Reason);
    }

    [Fact]
    public void A_server_that_is_not_ready_stays_so_beside_a_broken_exporter() =>
        Assert.False(Exporting().Server(Pod, pod => pod.IsReady = false).ExporterIs(NoImage, Pod).Build().Observation.Pod(1, 1)!.IsServerReady);

    [Fact]
    public void A_server_that_loads_is_starting_beside_a_broken_exporter()
    {
        var pod = Exporting().Silent(Pod).ExporterIs(Crashing("Error", 2), Pod).Build().Observation.Pod(1, 1)! with { IsLoading = true };

        Assert.Equal((true, false), (pod.IsStarting, pod.HasExited));
    }

    [Fact]
    public void A_container_of_that_name_in_the_pod_template_counts_like_any_other()
    {
        using var own = JsonDocument.Parse("""{"spec":{"containers":[{"name":"exporter","image":"own"}]}}""");
        var view = Given.Cluster(3).MadeFrom(spec => spec with { PodTemplate = own.RootElement }).ExporterIs(NoImage, Pod).Build();
        var pod = view.Observation.Pod(1, 1)!;

        Assert.Equal((false, "ImagePullBackOff"), (pod.IsServerReady, pod.StartProblem?.Reason));
    }

    static RedisClusterSpec OtherImage(RedisClusterSpec spec) => spec with { Metrics = spec.Metrics! with { Image = "other" } };

    /// <summary>The pods have no exporter yet, and all other objects are ready for it.</summary>
    static Given Adding() => Given.Cluster(3).Wants(WithMetrics).HasExporterPassword()
        .Objects(objects => objects with { NetworkPolicies = Exporting().Build().Observation.Objects.NetworkPolicies });
}
