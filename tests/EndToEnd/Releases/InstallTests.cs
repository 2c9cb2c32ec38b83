using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Releases;

[Trait("Suite", "Release")]
public sealed class InstallTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    [Fact]
    public async Task By_the_chart()
    {
        var release = await StartEmptyAsync("by-chart");

        await release.RunAsync("install", [.. ChartOf(Registry), "--wait"]);

        await AssertRunsAsync(release.Namespace, Registry);
    }

    [Fact]
    public async Task By_one_file()
    {
        var release = await StartEmptyAsync("by-file");
        await Kubernetes.KubectlAsync("apply", "-f", $"{Files}/install.yaml");
        try
        {
            await AssertRunsAsync(release.Namespace, Registry);
        }
        finally
        {
            await Kubernetes.KubectlAsync("delete", "-f", $"{Files}/install.yaml");
        }
    }

    [Fact]
    public async Task From_a_mirror_with_a_password()
    {
        var (release, mirror) = (await StartEmptyAsync("by-mirror"), Variable("PRIVATE_REGISTRY"));
        string[] chart =
        [
            .. ChartOf(mirror), "--username=owner", "--password=secret",
            $"--set=image.repository={mirror}/slotwise,image.pullPolicy=Always",
        ];
        await release.RunAsync("install", chart);
        await EventuallyAsync("the image is refused without the password", async () =>
            await release.Namespace.KubectlAsync("get", "pods") is var pods && pods.Contains("Pull") ? null : pods);

        await release.Namespace.KubectlAsync(
            "create", "secret", "docker-registry", "registry", $"--docker-server={mirror.Split('/')[0]}",
            "--docker-username=owner", "--docker-password=secret");
        await release.RunAsync("upgrade", [.. chart, "--set=imagePullSecrets[0].name=registry", "--wait"]);

        await AssertRunsAsync(release.Namespace, mirror, "imagePullSecrets: [{name: registry}]");
    }

    async Task AssertRunsAsync(TestNamespace ns, string registry, params string[] more)
    {
        var cluster = ns.Cluster("orders") with { IsSecured = true };
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(3, 0, ["access: {type: NodePort}", ToClaim, .. more]);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        await ns.KubectlAsync("rollout", "status", "deployment/orders-gateway");

        Assert.Equal(100, (int)(await BackUpAsync(cluster, "first"))["keys"]!);
        var image = $"{registry}/slotwise:{Version}@{await ShellAsync("crane digest $REGISTRY/slotwise:$VERSION")}";
        var events = (await ns.KubectlAsync("get", "events", "--field-selector=reason=Pulled")).Split('\n');
        Assert.All(["pod/orders-gateway", "pod/orders-slotwise-backup"], pod =>
            Assert.Contains(events, line => line.Contains(pod) && line.Contains(image)));
    }
}
