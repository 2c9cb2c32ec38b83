using System.Net;
using System.Net.Sockets;
using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Telemetry;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Tools.Backups;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Reconcilers.Tests.Backups;

public sealed class ArchiverTests
{
    static readonly RedisClusterBackup Backup = new()
    {
        Store = new() { Volume = new() { ClaimName = "backups" } },
        Continuous = new() { Enabled = true },
    };

    static readonly ArchiverObservation Silent = With(new(Running: new())) with { Reply = new(Report: null) };

    [Theory]
    [InlineData("2027-01-12T09:41:07Z", "2027-01-12T09:41:07Z")]
    [InlineData("2027-01-12 10:41:07.5+01:00", "2027-01-12T09:41:07Z")]
    [InlineData("2027-01-12 09:41:07 UTC", "2027-01-12T09:41:07Z")]
    [InlineData("2027-01-12T09:41:07", "has no time zone")]
    [InlineData("2027-01-12", "is no time")]
    [InlineData("2027-02-30T09:41:07Z", "is no time")]
    [InlineData("0001-01-01T00:00:00+01:00", "is no time")]
    public void A_time_needs_a_zone(string text, string expected) => Assert.StartsWith(
        expected, RestoreTime.FindError(text) ?? HistoryTime.Format(RestoreTime.Parse(text)!.Value));

    [Fact]
    public void The_status_stands_still_while_the_archive_keeps_up_and_has_its_end_once_it_does_not()
    {
        var status = StatusOf(ViewOf(Behind(2)));
        var late = ViewOf(Behind(90));

        Assert.True(StatusReport.IsSame(status, StatusOf(ViewOf(Behind(6)))));
        Assert.Null(status.History!.Ranges![0].To);
        Assert.Equal(Given.Now.AddSeconds(-101), status.History.Flushes![0].Before);
        Assert.Equal(Given.Now.AddSeconds(-90), StatusOf(late).History!.Ranges![0].To);
        Assert.Contains(StatusReport.Transitions(late, status, StatusOf(late)), one => one.Reason == "ArchiveBehind");
        var findings = Checks.Run(new Examination(late)).Where(one => one.Check == "archive").ToList();
        Assert.StartsWith("the archive is 90 s behind", findings[0].Problem);
        Assert.EndsWith($"--time {HistoryTime.Format(Given.Now.AddSeconds(-101))}", findings[1].Remedy);
    }

    [Fact]
    public void The_lag_of_a_silent_archiver_grows_also_under_a_new_operator()
    {
        var before = ArchiveLag.Next(null, ViewOf(Behind(4)), StatusOf(ViewOf(Behind(4))));
        var status = StatusOf(ViewOf(Silent));
        var later = new ClusterView(ViewOf(Silent).Observation with { At = Given.Now.AddSeconds(100) });

        Assert.Equal(104, ArchiveLag.Next(before, later, status)!.Length.TotalSeconds);
        Assert.Equal(100, ArchiveLag.Next(null, later, status)!.Length.TotalSeconds);
    }

    [Fact]
    public void An_archiver_that_cannot_work_is_explained_and_the_cluster_stays_ready()
    {
        var option = PodOf("ReadWriteOnce").Spec!.Containers[0].Args![1];
        (ArchiverObservation Seen, string Words)[] cases =
        [
            (Silent, "does not answer on port 6382"),
            (With(new(Terminated: new(Reason: "OOMKilled"))), "raise spec.backup.job.resources"),
            (With(new(Terminated: new(Message: $"Unrecognized command or argument '{option}'"))), "image is too old"),
            (new(null, []) { Claim = ClaimOf("ReadWriteOncePod") }, "would lock backups out"),
        ];

        Assert.All(cases, one =>
        {
            var conditions = StatusOf(ViewOf(one.Seen)).Conditions.ToDictionary(condition => condition.Type);
            Assert.Equal(("True", "False"), (conditions["Ready"].Status, conditions["Archiving"].Status));
            Assert.Contains(one.Words, conditions["Archiving"].Message);
        });
    }

    [Theory]
    [InlineData("ReadWriteOnce", true)]
    [InlineData("ReadWriteMany", false)]
    public void Jobs_go_to_the_node_of_an_archiver_whose_PVC_serves_one_node(string mode, bool isNear)
    {
        var cluster = ViewOf(Silent).Observation.Cluster;
        var task = new JobTask("shop", cluster.Metadata.Name!, Backup.Store);
        var job = JobObjects.Build(cluster, cluster, task, new(), isOpenShift: false).Spec!.Template!;
        var term = job.Spec!.Affinity!.PodAffinity!.RequiredDuringSchedulingIgnoredDuringExecution![0];

        Assert.Equal(isNear, LabelSelectors.Selects(term.LabelSelector!, PodOf(mode).Metadata!.Labels));
        Assert.Equal(isNear, PodOf(mode).Spec!.Affinity is not null);
        Assert.True(LabelSelectors.Selects(term.LabelSelector!, job.Metadata!.Labels), "it could not start alone");
    }

    [Theory]
    [InlineData("backups", "ReadWriteOnce", true)]
    [InlineData("backups", "ReadWriteMany", false)]
    [InlineData("other", "ReadWriteOnce", false)]
    public void Jobs_of_other_clusters_have_an_affinity_only_to_an_archiver_that_holds_their_PVC(
        string claim, string mode, bool isDrawn)
    {
        var cluster = Given.Cluster(3).Build().Observation.Cluster;
        var task = new JobTask("shop", "carts", new() { Volume = new() { ClaimName = claim } });
        var job = JobObjects.Build(cluster, cluster, task, new(), isOpenShift: false);

        var placed = StoreAffinity.Prefer(
            job, task.Store, StoreAffinity.MountedBy([new V1Pod { Metadata = PodOf(mode).Metadata! }]));

        Assert.Null(job.Spec!.Template!.Spec!.Affinity);
        Assert.Equal(isDrawn, placed.Spec!.Template!.Spec!.Affinity is not null);
    }

    [Fact]
    public void Doctor_tells_of_a_store_that_takes_writes_but_refuses_retention()
    {
        var report = Behind(2).Reply!.Report! with { Reason = "StoreRefused", Problem = "cannot delete" };

        var findings = Checks.Run(new Examination(ViewOf(Silent with { Reply = new(report) })));

        Assert.Contains(findings, one => one.Problem == "the archive keeps up, but reports: cannot delete");
    }

    [Fact]
    public void Bad_bases_and_commands_that_cannot_be_replayed_reach_the_condition_and_the_doctor()
    {
        var good = Behind(2).Reply!.Report!;
        (ArchiveReport Report, string Verdict, string Words)[] cases =
        [
            (good with { FailingBases = "no room to fork" }, "False BasesFailing", "no room to fork"),
            (good with { OldestBaseAt = Given.Now.AddHours(-55) }, "False BasesFailing", "no new base since"),
            (good with { UnreadableBase = "a base has type 99" }, "False BaseUnreadable", "type 99"),
            (good with { UnreplayableCommands = "TS.INCRBY" }, "True UnreplayableCommands", "TS.INCRBY"),
        ];

        Assert.All(cases, one =>
        {
            var sent = System.Text.Encoding.UTF8.GetBytes(one.Report.ToJson());
            var view = ViewOf(Silent with { Reply = new(ArchiveReport.Parse(sent)) });
            var archiving = StatusOf(view).Conditions.Single(condition => condition.Type == "Archiving");
            Assert.Equal(one.Verdict, $"{archiving.Status} {archiving.Reason}");
            Assert.Contains(one.Words, archiving.Message);
            var finding = Checks.Run(new Examination(view))
                .Single(found => found is { Check: "archive", Urgency: Urgency.Warning });
            Assert.Contains(one.Words, finding.Problem + finding.Remedy);
        });
    }

    [Fact]
    public void The_pod_has_enough_memory_no_rights_and_ports_that_meshes_leave_alone()
    {
        var small = new V1ResourceRequirements { Limits = new Dictionary<string, Quantity> { ["memory"] = "64Mi" } };
        var pod = PodOf("ReadWriteOnce", new() { Resources = small, ServiceAccountName = "store" });

        Assert.Equal("256Mi", $"{pod.Spec!.Containers[0].Resources!.Limits!["memory"]}");
        Assert.Equal(("store", false), (pod.Spec.ServiceAccountName, pod.Spec.AutomountServiceAccountToken));
        Assert.Equal("6382,6383", pod.Metadata!.Annotations!["config.linkerd.io/skip-inbound-ports"]);
    }

    [Fact]
    public void A_time_is_replayed_by_the_image_of_the_cluster_with_the_memory_of_all_shards()
    {
        var memory = new V1ResourceRequirements { Limits = new Dictionary<string, Quantity> { ["memory"] = "1Gi" } };
        var cluster = Given.Cluster(3).MadeFrom(spec => spec with { Resources = memory }).Build().Observation.Cluster;
        var source = JobSource.Of(new() { Time = "latest" }, backup: null);
        var task = new JobTask("shop", "orders", Backup.Store) { Source = source, HasLoader = true };

        var containers = JobObjects.Build(cluster, cluster, task, new(), false).Spec!.Template!.Spec!.Containers;

        Assert.Equal(cluster.Spec.Image, containers[1].Image);
        Assert.Equal(3L << 30, RedisConfig.MemoryLimit(containers[1].Resources));
    }

    [Fact]
    public async Task The_port_reports_to_its_own_cluster_only_also_beside_forgotten_connections()
    {
        var token = TestContext.Current.CancellationToken;
        var patience = TimeSpan.FromMinutes(1);
        var report = Behind(3).Reply!.Report!;
        await using var port =
            new ArchiveReportListener(new(IPAddress.Loopback, 0), uid => uid == "own" ? report : null);
        await using var pool = new RedisConnectionPool(new() { ConnectTimeout = patience, CommandTimeout = patience });
        var idle = Enumerable.Range(0, 40).Select(_ => new TcpClient("127.0.0.1", port.Port)).ToList();

        var replies = await pool.Get(new("127.0.0.1", port.Port), "pod", null).ExecuteAsync(
            [new(ArchiverObserver.ReportCommand, "own"), new(ArchiverObserver.ReportCommand, "other"), new("PING")],
            patience,
            token);

        idle.ForEach(client => client.Dispose());
        Assert.Equal(report.ToJson(), ArchiveReport.Parse(replies[0].Bytes)!.ToJson());
        Assert.True(replies[1].IsError);
        Assert.Equal(replies[2], replies[1]);
    }

    static V1PersistentVolumeClaim ClaimOf(string mode) =>
        new() { Metadata = new() { Name = "backups" }, Spec = new() { AccessModes = [mode] } };

    static V1PodTemplateSpec PodOf(string mode, JobSettings? settings = null)
    {
        var cluster = ViewOf(Silent).Observation.Cluster;
        cluster = cluster with { Metadata = cluster.Metadata with { CreationTimestamp = Given.Now } };
        return ArchiverObjects.BuildDeployment(cluster, settings ?? new(), ClaimOf(mode), false).Spec!.Template;
    }

    static ArchiverObservation With(V1ContainerState state)
    {
        var old = new V1ObjectMeta { CreationTimestamp = Given.Now.AddHours(-1) };
        var container = new V1ContainerStatus { Name = JobObjects.Container, State = state };
        var pod = new V1Pod { Metadata = old, Status = new(PodIP: "10.0.0.9", ContainerStatuses: [container]) };
        return new(new() { Metadata = old }, [pod]);
    }

    static ArchiverObservation Behind(int seconds)
    {
        var until = Given.Now.AddSeconds(-seconds);
        var flush = new HistoryFlush(Given.Now.AddSeconds(-100), Given.Now.AddSeconds(-101));
        var history = new HistorySummary([new(Given.Now.AddHours(-1), until)], [], [flush], []);
        return Silent with { Reply = new(new ArchiveReport(Given.Now, history with { ArchivedUntil = until })) };
    }

    static ClusterView ViewOf(ArchiverObservation archiver) => Given.Cluster(3)
        .MadeFrom(spec => spec with { Backup = Backup })
        .Observed(seen => seen with { Archiver = archiver })
        .Build();

    static RedisClusterStatus StatusOf(ClusterView view) => StatusBuilder.Build(view, Plan.Empty, []);
}
