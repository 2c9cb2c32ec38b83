using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>
/// Tests how the memory watch reports socket memory, with files in place of a cgroup. <c>make cgroup-v2</c> tests it on
/// a real kernel.
/// </summary>
public sealed class SocketReportTests
{
    const string Rest = "{server-mode}end-fork-7. files 1a2b volume 80% full";

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task The_title_follows_the_sockets_and_keeps_its_other_reports(
        string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, product, version, shards: 1, replicas: 0);
        var pod = cluster[0, 0];
        var cgroup = cluster.Mount("/sys/fs/cgroup");
        Replace(cgroup, "memory.max", $"{1 << 30}\n");
        SetSockets(cgroup, mebibytes: 0);
        await pod.KillAsync();
        await pod.StartAsync();
        await AwaitTitleAsync(pod, "{title} {listen-addr} {server-mode}");
        await SetTitleAsync(pod, $"{{title}} {{listen-addr}} {Rest}");

        // A step is 17 MiB.
        SetSockets(cgroup, mebibytes: 50);
        await AwaitTitleAsync(pod, $"{{title}} {{listen-addr}}sockets-51. {Rest}");
        SetSockets(cgroup, mebibytes: 40);
        await AssertTitleStaysAsync(pod, $"{{title}} {{listen-addr}}sockets-51. {Rest}");

        // The probe overwrites the report when the credentials or the level of the volume change.
        cluster.Write("credentials", [("stamp", "3c4d")]);
        await cluster.RunShellAsync(pod, $"used=96; report_volume '{await ReadTitleAsync(pod)}'");
        await AwaitTitleAsync(pod, "{title} {listen-addr}sockets-34. {server-mode} files 3c4d volume 95% full");
        SetSockets(cgroup, mebibytes: 2);
        await AwaitTitleAsync(pod, "{title} {listen-addr}sockets-0. {server-mode} files 3c4d volume 95% full");

        await SetTitleAsync(pod, HandoverLimits.DismissedTitle);
        SetSockets(cgroup, mebibytes: 50);
        await AssertTitleStaysAsync(pod, HandoverLimits.DismissedTitle);

        // This writer has read the title before the dismissal.
        await cluster.RunShellAsync(pod, "set_title 'sockets-51. {server-mode}'");
        Assert.Equal(HandoverLimits.DismissedTitle, await ReadTitleAsync(pod));
    }

    static void SetSockets(string cgroup, int mebibytes) =>
        Replace(cgroup, "memory.stat", $"anon {900 << 20}\nfile {70 << 20}\nsock {mebibytes << 20}\n");

    /// <summary>Replaces a file atomically, so that the watch never reads a part of it.</summary>
    static void Replace(string folder, string name, string text)
    {
        var draft = Path.Combine(folder, "draft");
        File.WriteAllText(draft, text);
        File.Move(draft, Path.Combine(folder, name), overwrite: true);
    }

    static async Task<string> ReadTitleAsync(ScriptedPod pod) =>
        (await pod.AskAsync(ServerCommands.ConfigGet([VolumeReport.Directive])))[VolumeReport.Directive];

    static Task<RespValue> SetTitleAsync(ScriptedPod pod, string title) =>
        pod.AskAsync("CONFIG", "SET", VolumeReport.Directive, title);

    static Task AwaitTitleAsync(ScriptedPod pod, string expected) => Eventually.HoldsAsync(
        $"the title is {expected}",
        async () => await ReadTitleAsync(pod) is var title && title != expected ? title : null);

    static async Task AssertTitleStaysAsync(ScriptedPod pod, string expected)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        Assert.Equal(expected, await ReadTitleAsync(pod));
    }
}
