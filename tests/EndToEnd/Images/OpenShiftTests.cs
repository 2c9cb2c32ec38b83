using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Images;

/// <summary>A CRD stands in for OpenShift's API group, and a webhook for its constraint restricted-v2.</summary>
[Collection(Alone.Name)]
public sealed class OpenShiftTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string User = "1000680000";
    const string Definition = "standins.security.openshift.io";

    [Fact]
    public async Task A_new_cluster_runs_as_the_assigned_user_and_an_older_one_keeps_its_pods()
    {
        var ns = await CreateNamespaceAsync("openshift", hasOperator: false);
        var (older, cluster) = (ns.Cluster("older"), ns.Cluster("newer"));
        var unaware = await ns.StartOperatorAsync();
        await older.ApplyAsync(1, 0);
        await older.WaitUntilReadyAsync();
        var processes = await older.ProcessesAsync();
        unaware.Kill();

        await using var constraint = new PodWebhook(Kubernetes, ns.Name, AssignUser, User);
        await constraint.StartAsync();
        try
        {
            await DefineGroupAsync();
            await ns.StartOperatorAsync();
            await cluster.ApplyAsync(1, 1, "storage: {size: 1Gi}", "metrics: {enabled: true}");
            await cluster.WaitUntilReadyAsync();
        }
        finally
        {
            await Kubernetes.KubectlAsync("delete", "crd", Definition, "--ignore-not-found");
        }

        await cluster.WriteKeysAsync(100);
        await cluster.ChangeAsync("\"terminationGracePeriodSeconds\": 60");
        await cluster.WaitUntilShapedAsync(1, 1, Patience);

        Assert.Equal(User, (await ns.KubectlAsync("exec", "newer-0-0", "-c", "redis", "--", "id", "-u")).Trim());
        Assert.Equal(100, await cluster.CountKeysAsync());
        Assert.Equal(processes, await older.ProcessesAsync());
    }

    /// <summary>A pod that names its own user or group fails the patch's test, and is refused.</summary>
    static string AssignUser(JsonNode pod) =>
        pod["spec"]!["securityContext"] is { } given && (given["runAsUser"] ?? given["fsGroup"]) is not null
            ? $$"""[{"op": "test", "path": "/spec/securityContext/runAsUser", "value": {{User}} }]"""
            : $$"""
                [{"op": "add", "path": "/spec/securityContext/runAsUser", "value": {{User}} },
                 {"op": "add", "path": "/spec/securityContext/fsGroup", "value": {{User}} }]
                """;

    async Task DefineGroupAsync()
    {
        await Kubernetes.ApplyAsync($$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: {{Definition}} }
            spec:
              group: security.openshift.io
              scope: Cluster
              names: {plural: standins, kind: StandIn}
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object} } }]
            """);
        await EventuallyAsync("the group is served", async () =>
            $"{await Kubernetes.ReadAsync("/apis")}".Contains("security.openshift.io") ? null : "not yet");
    }
}
