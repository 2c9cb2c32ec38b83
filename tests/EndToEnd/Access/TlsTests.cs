using Slotwise.Applications;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Access;

/// <summary>Encryption of a running cluster. <c>make suite NAME=secured</c> runs the explicit tests, which take minutes each.</summary>
[Trait("Suite", "Secured")]
public sealed class TlsTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Servers give a handover up after so many milliseconds.</summary>
    const long LongestHandover = 5000;

    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8", Explicit = true, Traits = ["Suite", "Matrix"])]
    [InlineData("docker.io/valkey/valkey:8.1", Explicit = true, Traits = ["Suite", "Matrix"])]
    [InlineData("docker.io/valkey/valkey:9.1", Explicit = true, Traits = ["Suite", "Matrix"])]
    public async Task TLS_is_switched_on_renewed_and_switched_off_while_applications_write(string image)
    {
        using var first = new TestAuthority(DateTimeOffset.UtcNow);
        using var second = new TestAuthority(DateTimeOffset.UtcNow);
        var ns = await CreateNamespaceAsync("tls");
        var cluster = ns.Cluster("vault") with { Image = image, IsSecured = false };
        await cluster.ApplyAsync(3, 1);
        await cluster.WaitUntilReadyAsync();
        var processes = await cluster.ProcessesAsync();
        await using (var load = await FullLoad.StartAsync(cluster, keys: 2000, rate: 300))
        {
            await cluster.SetCertificateAsync(first.Issue(cluster.Names), first.Root);
            await cluster.ChangeAsync($$""" "tls": {"secretName": "{{cluster.TlsSecret}}", "mode": "Optional"} """);
            await cluster.WaitForConditionAsync("Encrypted", "Optional");
            await WaitForLinksAsync(cluster, "yes", port: 6381);
            var doctor = await Kubernetes.SlotwiseAsync("doctor", cluster.Name, "-n", cluster.Namespace);
            Assert.Contains("ioredis", doctor.Output);

            // Unlike a library, it does not connect again by itself.
            var encrypted = new RedisEndpoint((await cluster.AddressesAsync())[0], 6381) { Tls = new RedisTls(first.Root) { ServerName = cluster.Host } };
            await using var connection =
                await RedisConnection.ConnectAsync(encrypted, options: ApplicationClientOptions.Default.Connection);

            var renewed = second.Issue(cluster.Names, daysAgo: 70, daysLeft: 20);
            await cluster.SetCertificateAsync(renewed, second.Root);
            await cluster.WaitUntilShownAsync(renewed.Certificate);
            await cluster.WaitForConditionAsync("CertificateExpiring", "Expiring");
            Assert.Equal("PONG", await connection.ExecuteAsync(ServerCommands.Ping));

            await RefuseAsync(second.Issue(cluster.Names, daysAgo: 9, daysLeft: -1), "it expired on");
            await RefuseAsync(first.Issue(cluster.Names), "no CA certificate in ca.crt signed it");
            await RefuseAsync(second.Issue(cluster.Names) with { Key = renewed.Key }, "tls.key is not the key");
            await RefuseAsync(second.Issue([cluster.Host]), "it is not valid for vault-0-0");
            await ns.KubectlAsync("delete", "secret", cluster.TlsSecret);
            await cluster.WaitForConditionAsync("Stalled", "BadCertificate", "it does not exist");
            await cluster.WaitUntilShownAsync(renewed.Certificate);

            await cluster.ChangeAsync("\"tls\": null");
            await WaitForLinksAsync(cluster, "no", port: 6379);
            (await load.StopAsync()).AssertNothingWasNoticed();
        }

        Assert.Equal(processes, await cluster.ProcessesAsync());
        await AssertNobodyFailedAsync(cluster);

        async Task RefuseAsync((string, string) issued, string problem)
        {
            await cluster.SetCertificateAsync(issued, second.Root);
            await cluster.WaitForConditionAsync("Stalled", "BadCertificate", $"spec.tls.secretName: Secret {cluster.TlsSecret}: {problem}");
        }
    }

    [Fact(Explicit = true)]
    public async Task The_port_in_the_clear_is_closed_and_opened_again_while_applications_write()
    {
        var secured = (await CreateNamespaceAsync("demand")).Cluster("vault") with { IsSecured = true };
        var plain = secured with { IsSecured = false, Password = secured.Password };
        await plain.ApplyAsync(2, 1);
        await plain.WaitUntilReadyAsync();
        await plain.WriteKeysAsync(500);

        await secured.ApplyAsync(2, 1);
        await secured.WaitForConditionAsync("Reconciling", "Encrypting", "kubelets update the pods");
        await using (var load = await FullLoad.StartAsync(secured, keys: 2000, rate: 300))
        {
            await secured.WaitForConditionAsync("Encrypted", "Pending", "3 servers still have a plain-text port");
            await secured.WaitForConditionAsync("Encrypted", "Required");
            await secured.WaitUntilShapedAsync(2, 1, Patience);
            await AssertNobodyFailedAsync(secured);
            await secured.ChangeAsync("\"tls\": {\"mode\": \"Optional\"}");
            await secured.WaitUntilShapedAsync(2, 1, Patience);
            await AssertNobodyFailedAsync(secured);
            var reports = await load.StopAsync();
            reports.AssertNothingWasNoticedByWhoFollows();
            Assert.All(reports.Ours.LongestGapMilliseconds, gap => Assert.InRange(gap.Value, 0, LongestHandover));
        }

        await plain.ChangeAsync("\"tls\": null");
        await WaitForLinksAsync(plain, "no", port: 6379);
        Assert.Equal(500, await plain.CountKeysAsync());
    }

    [Fact(Explicit = true)]
    public async Task A_replica_that_stayed_on_the_port_in_the_clear_is_replaced()
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var cluster = (await CreateNamespaceAsync("misled")).Cluster("vault") with { Image = "docker.io/valkey/valkey:9.1", IsSecured = false };
        await cluster.SetCertificateAsync(authority.Issue(cluster.Names), authority.Root);
        await cluster.ApplyAsync(1, 1, $"tls: {{secretName: {cluster.TlsSecret}, mode: Optional}}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        await cluster.ChangeAsync("\"paused\": true");
        await cluster.WaitForConditionAsync("Reconciling", "Paused");

        // The replica hears of a new port while it does not encrypt, and is switched only then.
        await cluster.AskAllAsync("CONFIG", "SET", "tls-replication", "no", "cluster-announce-tls-port", "6379");
        await WaitForLinksAsync(cluster, "no", port: 6379);
        await cluster.AskAllAsync("CONFIG", "SET", "cluster-announce-tls-port", "6381");
        await EventuallyAsync("both have heard of it", async () =>
            Array.Find(await cluster.AskAllAsync("CLUSTER", "SHARDS"), shards => shards.Contains("tls-port\n6379", StringComparison.Ordinal)));
        await cluster.AskAllAsync("CONFIG", "SET", "tls-replication", "yes");
        await cluster.ChangeAsync("\"paused\": false");

        await cluster.WaitForConditionAsync("Encrypted", "Pending");
        await EventuallyAsync("the replica is replaced", async () =>
            (await cluster.EventsAsync()).Any(line => line.StartsWith("PodReplaced", StringComparison.Ordinal)) ? null : "not yet");
        await cluster.WaitForConditionAsync("Reconciling", "Settled");
        await WaitForLinksAsync(cluster, "yes", port: 6381);
        Assert.Equal(100, await cluster.CountKeysAsync());
    }

    /// <summary>Nobody gets in any more: no client, no probe, and no operator that starts now.</summary>
    [Theory(Explicit = true)]
    [InlineData(false, Traits = ["Suite", "Matrix"])]
    [InlineData(true)]
    public async Task Servers_outlive_their_certificate_and_take_the_next_one(bool hasNewRoot)
    {
        var life = TimeSpan.FromSeconds(90);
        var ns = await CreateNamespaceAsync("expired");
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var cluster = ns.Cluster("vault") with { IsSecured = true };

        // Clients keep the first one.
        await cluster.SetCertificateAsync(authority.Issue(cluster.Names), authority.Root);
        await cluster.SetCertificateAsync(authority.Issue(cluster.Names, daysLeft: life.TotalDays), authority.Root);

        // Liveness probes that fail have a server killed after 80 s at most.
        var killed = Task.Delay(life + TimeSpan.FromSeconds(100));
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);
        var processes = await cluster.ProcessesAsync();
        await killed;
        await ns.KubectlAsync("delete", "pods", "-l", "app.kubernetes.io/name=slotwise");
        await cluster.WaitForConditionAsync("CertificateExpiring", "BadCertificate", "renew it");
        Assert.NotEqual(0, (await cluster.CliAsync(["-h", (await cluster.AddressesAsync())[0], "PING"])).ExitCode);

        using var next = new TestAuthority(DateTimeOffset.UtcNow);
        var issuer = hasNewRoot ? next : authority;
        var renewed = issuer.Issue(cluster.Names);
        await cluster.SetCertificateAsync(renewed, issuer.Root);
        await cluster.WaitUntilShownAsync(renewed.Certificate);
        await cluster.WaitUntilReadyAsync();

        Assert.Equal(100, await cluster.CountKeysAsync());
        Assert.Equal(processes, await cluster.ProcessesAsync());
    }

    /// <summary>No server has said or heard that another one failed.</summary>
    static async Task AssertNobodyFailedAsync(TestCluster cluster) =>
        Assert.All(await cluster.AskAllAsync("CLUSTER", "INFO"), info => Assert.DoesNotContain("cluster_stats_messages_fail", info, StringComparison.Ordinal));

    static Task WaitForLinksAsync(TestCluster cluster, string encrypted, int port) => EventuallyAsync($"replicas copy from port {port}", async () =>
    {
        var modes = await cluster.AskAllAsync("CONFIG", "GET", "tls-replication");
        var replicas = (await cluster.AskAllAsync("ROLE")).Where(role => role.StartsWith("slave", StringComparison.Ordinal)).ToList();
        return modes.All(mode => mode == $"tls-replication\n{encrypted}\n") && replicas.Count(role => role.Contains($"\n{port}\nconnected\n", StringComparison.Ordinal)) == modes.Length / 2
            ? null : string.Concat([.. modes, .. replicas]);
    });
}
