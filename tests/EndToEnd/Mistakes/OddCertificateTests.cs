using System.Text;
using Slotwise.EndToEnd.Access;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>Certificates that are unusual or wrong.</summary>
public sealed class OddCertificateTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task A_self_signed_Ed25519_certificate_is_renewed_under_its_name_and_a_master_still_hands_over()
    {
        var ns = await CreateNamespaceAsync("namesake", hasOperator: false);
        await ns.StartOperatorAsync();
        var cluster = ns.Cluster("vault") with { IsSecured = false };
        const string Script = "ids=$no_ids subject=vault; for n in old new; do key $n ED25519; leaf $n $n; done";
        using var files = new OpenSslFiles(cluster.Names, Script);
        await cluster.SetCertificateAsync((files["old.crt"], files["old.key"]), files["old.crt"]);
        await cluster.ApplyAsync(1, 1, $"tls: {{secretName: {cluster.TlsSecret}, clientCertificates: Required}}");
        await cluster.WaitUntilReadyAsync();

        await cluster.SetCertificateAsync((files["new.crt"], files["new.key"]), files["new.crt"]);
        await EventuallyAsync("the pods have the files for the new certificate", async () =>
        {
            var roots = await ns.KubectlAsync("exec", "vault-0-0", "--", "cat", "/etc/slotwise/credentials/tls-roots");
            return roots.StartsWith(files["new.crt"].Trim(), StringComparison.Ordinal) ? null : roots;
        });
        await cluster.WaitForConditionAsync("Reconciling", "Settled");
        Assert.Equal(0, (await Kubernetes.SlotwiseAsync("check", cluster.Name, "-n", ns.Name)).ExitCode);

        // Nothing but a handover promotes the replica while the master runs, and the hook ends only after that.
        var master = (await cluster.GetAsync())["status"]!["shards"]![0]!["master"]!.GetValue<string>();
        await ns.KubectlAsync("delete", "pod", master, "--timeout=40s");
        var log = await ns.KubectlAsync("logs", master == "vault-0-0" ? "vault-0-1" : "vault-0-0");
        Assert.Contains("manual failover can start", log, StringComparison.Ordinal);
        await cluster.WaitUntilReadyAsync();
    }

    /// <summary>An earlier release stored such files, and then kept them in tls.conf for ever.</summary>
    [Fact]
    public async Task A_correction_reaches_servers_that_a_stored_certificate_keeps_from_starting()
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var ns = await CreateNamespaceAsync("folded", hasOperator: false);
        var first = await ns.StartOperatorAsync();
        var cluster = ns.Cluster("vault") with { IsSecured = false };
        var issued = authority.Issue(cluster.Names);
        await cluster.SetCertificateAsync(issued, authority.Root);
        await cluster.ApplyAsync(1, 0, $"tls: {{secretName: {cluster.TlsSecret}}}");
        await cluster.WaitUntilReadyAsync();

        first.Kill();
        var folded = issued.Certificate.Replace('\n', ' ');
        var stored = (await Kubernetes.ReadAsync($"/api/v1/namespaces/{ns.Name}/secrets/vault-credentials"))["data"]!;
        var file = stored.AsObject().Single(entry => entry.Key.EndsWith(".crt", StringComparison.Ordinal)).Key;
        var patch = $$"""{"data": {"{{file}}": "{{Convert.ToBase64String(Encoding.UTF8.GetBytes(folded))}}"} }""";
        await ns.KubectlAsync("patch", "secret", "vault-credentials", "-p", patch);
        await cluster.SetCertificateAsync((folded, issued.Key), authority.Root);
        await ns.KubectlAsync("delete", "pod", "vault-0-0");
        await ns.StartOperatorAsync();
        await cluster.WaitForConditionAsync("Stalled", "BadCertificate", "has no line of its own");
        await cluster.WaitForConditionAsync("Reconciling", "CrashLoopBackOff");

        var corrected = authority.Issue(cluster.Names);
        await cluster.SetCertificateAsync(corrected, authority.Root);

        await cluster.WaitUntilShownAsync(corrected.Certificate);
        await cluster.WaitUntilReadyAsync();
    }
}
