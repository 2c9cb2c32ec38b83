using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Scripts.Tests;

/// <summary>The probes of a server with TLS. No certificate may be the reason why a server is killed.</summary>
public sealed class TlsProbeTests
{
    TlsFiles _files = TlsFiles.Of(null);

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task A_server_that_refuses_the_probe_lives_and_one_that_hangs_does_not(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        var valid = Bring(cluster, pod);
        await pod.AskAsync(ServerCommands.ConfigSet(valid.Directives));
        Assert.Equal((0, ""), await pod.RunAsync(ConfigMaps.ProbeScript, "readiness"));

        Bring(cluster, pod);
        Assert.Equal(1, (await pod.RunAsync(ConfigMaps.ProbeScript, "readiness")).Code);
        Assert.Equal(valid, await ReadSettingsAsync(pod));
        for (var time = 0; time < 10; time++)
        {
            // The refusal reaches the client at another moment each time.
            Assert.Equal((0, ""), await pod.RunAsync(ConfigMaps.ProbeScript, "liveness"));
        }

        await pod.SignalAsync("STOP");
        Assert.Equal(1, (await pod.RunAsync(ConfigMaps.ProbeScript, "liveness")).Code);
    }

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task A_server_whose_certificate_has_expired_gets_new_roots_that_can_be_loaded(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        var old = Bring(cluster, pod, daysLeft: -1);
        await pod.AskAsync(ServerCommands.ConfigSet(old.Directives));

        var broken = Bring(cluster, pod);
        cluster.Write("credentials", [($"tls-{broken.Certificate}.ca", "no root")]);
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        Assert.Equal(old, await ReadSettingsAsync(pod));

        var next = Bring(cluster, pod);
        await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        Assert.Equal(old with { Authorities = next.Authorities }, await ReadSettingsAsync(pod));
        Assert.Equal((0, ""), await pod.RunAsync(ConfigMaps.ProbeScript, "readiness"));
    }

    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task A_master_hands_over_while_two_roots_of_one_name_change_over(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        const string Script = "ids=$no_ids subject=vault; for n in old new; do key $n RSA; leaf $n $n; done";
        using var made = new OpenSslFiles([cluster.HostOf(master.Name)], Script);
        var (old, next) = (SelfSigned(made, "old"), SelfSigned(made, "new"));
        var (before, after) = (SettingsFor(old), SettingsFor(next));
        var files = TlsFiles.Of(null).With(old).With(next).Prune([old.Id], after, presented: old.Id);
        cluster.Write("credentials", files.ByName.Select(file => (file.Key, file.Value)));

        // The master's pod has not heard yet that the replica shows the new certificate.
        foreach (var (pod, shown) in new[] { (master, before), (replica, after) })
        {
            var config = new TlsConfig(before, DateTimeOffset.UtcNow).ToString();
            cluster.Write($"{pod.Name}/config", [(TlsConfig.Key, config)]);
            await pod.AskAsync(ServerCommands.ConfigSet(shown.Directives));
        }

        // A replica connects anew when it hears that its master has another port.
        await Eventually.HoldsAsync("the replica is ready", async () =>
            await replica.RunAsync(ConfigMaps.ProbeScript, "readiness") is not (0, "") and var said ? $"{said}" : null);
        Assert.Equal((0, $"handover: {replica.Address} has the slots\n"), await master.HandOverAsync());
        Assert.True((await replica.MyselfAsync()).IsMaster);
    }

    static async Task<TlsSettings?> ReadSettingsAsync(ScriptedPod pod) =>
        TlsSettings.Read(await pod.AskAsync(ServerCommands.ConfigGet([.. TlsSettings.DirectiveNames])));

    static ServerCertificate SelfSigned(OpenSslFiles files, string name) =>
        new(files[$"{name}.crt"], files[$"{name}.key"], files[$"{name}.crt"], default, default);

    static TlsSettings SettingsFor(ServerCertificate certificate) =>
        new(certificate.Id, certificate.Id, ClientCertificates.Required);

    /// <summary>Gives the pod the files of a certificate of a new root, as a kubelet does.</summary>
    TlsSettings Bring(ScriptedCluster cluster, ScriptedPod pod, double daysLeft = 60)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var (text, key) = authority.Issue([cluster.HostOf(pod.Name)], daysAgo: 9, daysLeft: daysLeft);
        var certificate = new ServerCertificate(text, key, authority.Root, default, default);
        var settings = SettingsFor(certificate);
        _files = _files.With(certificate).Prune(_files.Ids, settings);
        cluster.Write("credentials", _files.ByName.Select(file => (file.Key, file.Value)));
        cluster.Write($"{pod.Name}/config", [(TlsConfig.Key, new TlsConfig(settings, DateTimeOffset.UtcNow).ToString())]);
        return settings;
    }
}
