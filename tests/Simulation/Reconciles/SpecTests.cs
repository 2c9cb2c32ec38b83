using System.Net;
using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles;

/// <summary>What the user asks for and cannot have is said, and never half carried out.</summary>
public sealed class SpecTests
{
    /// <summary>The operator stands alone where the API server does not check the rules of the definition.</summary>
    [Fact]
    public void A_directive_that_the_operator_owns_is_refused_by_name()
    {
        var world = Unchecked();
        world.Create(ClusterCase.NewCluster(change: spec => spec with { Config = new SortedDictionary<string, IntOrString> { ["port"] = 7000 } }));

        world.Pass();

        Assert.Equal("InvalidSpec", world.Condition("Stalled").Reason);
        Assert.Contains("spec.config.port", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("InvalidSpec", world.Condition("Ready").Reason);
        Assert.Empty(world.Caches.StatefulSets.List());
    }

    /// <summary>A namespace's deletion may come to StatefulSets before it comes to the RedisCluster, which then looks at each of them going. That is nobody's to decide.</summary>
    [Fact]
    public void What_a_namespace_that_is_being_deleted_refuses_is_no_trouble_of_the_cluster()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster());
        var cause = new V1StatusCause { Reason = V1StatusCause.NamespaceTerminating };
        var refusal = new KubernetesApiException(HttpStatusCode.Forbidden, new V1Status { Reason = "Forbidden", Details = new V1StatusDetails { Causes = [cause] } });
        world.Refuse = write => write.Kind == "RedisCluster" ? null : refusal;

        world.Pass();

        Assert.Equal("False", world.Condition("Stalled").Status);
        Assert.DoesNotContain(world.Events, line => line.StartsWith("Warning", StringComparison.Ordinal));
    }

    /// <summary>Cluster <c>x</c> needs the Service <c>x-nodes</c>, which is the client Service of a cluster of that name.</summary>
    [Fact]
    public void An_object_of_another_cluster_is_a_question_for_the_user()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster());
        var another = new NamespacedName("default", "orders-nodes");
        world.Add(ClusterCase.NewCluster() with { Metadata = new V1ObjectMeta { Name = another.Name, NamespaceProperty = another.Namespace } });
        world.Add(new V1Service
        {
            Metadata = new V1ObjectMeta
            {
                Name = "orders-nodes",
                NamespaceProperty = "default",
                OwnerReferences = [new V1OwnerReference { ApiVersion = "redis.slotwise.dev/v1beta1", Kind = "RedisCluster", Name = "orders-nodes", Uid = world.Caches.Clusters.Get(another)!.Metadata.Uid!, Controller = true }],
            },
            Spec = new V1ServiceSpec { Ports = [new V1ServicePort { Port = 80 }] },
        });

        world.Pass();

        Assert.Contains("belongs to RedisCluster orders-nodes: give the cluster another name", world.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Volumes_are_not_removed()
    {
        var world = Unchecked();
        world.Create(ClusterCase.NewCluster(change: ClusterCase.WithVolumes));
        world.Settle();

        world.Change(spec => spec with { Storage = null });
        world.Pass();

        Assert.Equal("InvalidSpec", world.Condition("Stalled").Reason);
        Assert.Contains("spec.storage", world.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    /// <summary>A running cluster is neither changed nor given up for a spec that cannot be carried out.</summary>
    [Fact]
    public void A_cluster_whose_spec_cannot_be_carried_out_is_still_healed()
    {
        var world = ClusterCase.Formed();
        world.Change(spec => spec with { PodTemplate = JsonElement.Parse("""{"spec":{"containers":{"name":"x"}}}"""), Config = new SortedDictionary<string, IntOrString> { ["hz"] = 20 } });

        world.Pass();
        Assert.Contains("spec.podTemplate.spec.containers: set:", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("True", world.Condition("Ready").Status);

        world.Delete<V1Pod>(world.Replica(1).Name);
        world.RunUntil(() => world.Condition("Ready").Status == "False");
        world.RunUntil(() => world.Condition("Ready").Status == "True");

        world.AssertWhole(3, 1);
        Assert.DoesNotContain("hz 20", world.Caches.ConfigMaps.List().Single().Data![ConfigMaps.RedisConfKey], StringComparison.Ordinal);
    }

    /// <summary>An API server does not say of a field that it does not know that it is the request's fault.</summary>
    [Fact]
    public void A_field_of_a_pod_that_the_API_server_does_not_know_waits_for_a_decision()
    {
        var world = ClusterCase.Formed();
        const string Words = "failed to create typed patch object (default/orders-0; apps/v1, Kind=StatefulSet): .spec.template.spec.foo: field not declared in schema";
        world.Refuse = write => write is { Kind: "StatefulSet", Verb: "apply" } ? new KubernetesApiException(HttpStatusCode.InternalServerError, new V1Status { Message = Words }) : null;

        world.Change(spec => spec with { PodTemplate = JsonElement.Parse("""{"spec":{"foo":"bar"}}""") });
        world.Pass();

        Assert.Equal("TemplateRefused", world.Condition("Stalled").Reason);
        Assert.Contains(Words, world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Contains("correct what the spec says of pods", world.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_changed_object_of_ours_is_put_right()
    {
        var world = ClusterCase.Formed();

        world.Patch<V1Service>("orders", $$$$"""{"spec":{"selector":{"{{{{RedisClusterLabels.Cluster}}}}":"another"}}}""");
        world.Settle();

        Assert.Equal("orders", world.Caches.Services.Get(new NamespacedName("default", "orders"))!.Spec!.Selector![RedisClusterLabels.Cluster]);
    }

    static ClusterCase Unchecked()
    {
        var world = new ClusterCase();
        world.Kubernetes.Store.ChecksClusters = false;
        return world;
    }
}
