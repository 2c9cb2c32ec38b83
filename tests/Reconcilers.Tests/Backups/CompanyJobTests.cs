using System.Text.Json;
using Slotwise.Data.Catalogue;
using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Backups;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Tools.Backups;

namespace Slotwise.Reconcilers.Tests.Backups;

/// <summary>Jobs under a company's rules, and the resources around a backup that is deleted.</summary>
public sealed class CompanyJobTests
{
    const string Id = "orders-20261228-011358.634-7692c3ad3500000000";
    const string Claim = "store: {volume: {claimName: backups}}";

    [Fact]
    public void Every_pod_takes_labels_annotations_variables_and_placement()
    {
        const string Settings = "podLabels: {team: shop}, podAnnotations: {mesh: none}, "
            + "env: [{name: HTTPS_PROXY, valueFrom: {secretKeyRef: {name: proxy, key: url}}}], scheduling: "
            + "{nodeSelector: {pool: batch}, tolerations: [{key: batch}], priorityClassName: low, "
            + "nodeRequirements: [{key: spot, operator: DoesNotExist}]}";
        var cluster = ClusterWith($"backup: {{{Claim}, job: {{{Settings}}}}}, follow: {{address: old, {Settings}}}, "
            + "scheduling: {nodeSelector: {pool: redis}, tolerations: [{key: redis}]}");
        var job = cluster.Spec.Backup!.Job!;
        var restore = TaskOf(cluster) with { Source = new(Id, null, []), HasLoader = true };
        var relay = JobObjects.BuildRelayPod(cluster.Spec, TaskOf(cluster), job, [], isOpenShift: false);
        V1PodTemplateSpec[] pods =
        [
            PodOf(cluster),
            JobObjects.Build(cluster, cluster, restore, job, isOpenShift: false).Spec!.Template!,
            FollowerObjects.BuildPod(cluster, new("shop", "orders", "", cluster.Spec.Follow!), "x", "x", ["run"]),
            new() { Metadata = relay.Metadata, Spec = relay.Spec },
        ];

        Assert.All(pods, pod =>
        {
            Assert.Equal(("shop", "none"), (pod.Metadata!.Labels!["team"], pod.Metadata.Annotations!["mesh"]));
            Assert.Equal(("batch", "low"), (pod.Spec!.NodeSelector!["pool"], pod.Spec.PriorityClassName));
            Assert.Equal(["batch", "redis"], pod.Spec.Tolerations!.Take(2).Select(one => one.Key));
            Assert.Equal("url", pod.Spec.Containers[0].Env![^1].ValueFrom!.SecretKeyRef!.Key);
            var nodes = pod.Spec.Affinity!.NodeAffinity!.RequiredDuringSchedulingIgnoredDuringExecution!;
            Assert.Equal("spot", nodes.NodeSelectorTerms[0].MatchExpressions![0].Key);
            Assert.Contains("memory", pod.Spec.Containers[0].Resources!.Limits!.Keys);
        });
        Assert.DoesNotContain(pods[1].Spec!.Containers[1].Env!, one => one.Name == "HTTPS_PROXY");
        Assert.Equal("store", Assert.Single(relay.Spec!.Volumes!).Name);
        Assert.False(new JobObservation([], null) { Pods = [relay] }.HasLivePod(default));
    }

    [Theory]
    [InlineData(
        "s3: {bucket: b, credentialsSecret: {name: s}}", "AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN?")]
    [InlineData(
        "s3: {bucket: b, credentialsSecret: {name: s, accessKeyIdKey: a, secretAccessKeyKey: b, sessionTokenKey: c}}",
        "a b c")]
    [InlineData("azure: {container: c, credentialsSecret: {name: s, connectionStringKey: a}}", "a")]
    [InlineData("azure: {container: c, endpoint: 'https://blob.example'}", "")]
    public void A_Job_gets_the_keys_of_its_Secret(string store, string keys)
    {
        var pod = PodOf(ClusterWith($"backup: {{store: {{{store}}}}}"));

        var container = pod.Spec!.Containers[0];
        var sources = container.Env!.Skip(1).Select(one => one.ValueFrom!.SecretKeyRef!);
        Assert.Equal(keys, string.Join(' ', sources.Select(one => one.Key + (one.Optional == true ? "?" : ""))));
        Assert.Equal(store.Contains("endpoint"), pod.Metadata!.Labels!.ContainsKey("azure.workload.identity/use"));
    }

    [Theory]
    [InlineData("store: {s3: {bucket: b, serverSideEncryption: kms}}", "store.s3.serverSideEncryption: kms: write")]
    [InlineData("store: {s3: {bucket: b, serverSideEncryption: AES256, kmsKeyId: k}}", "store.s3.kmsKeyId: k: ")]
    [InlineData("store: {azure: {container: c}}", "store.azure: \"\": needs either")]
    [InlineData("store: {azure: {container: c, endpoint: 'https://a?sig=x'}}", "store.azure.endpoint: https://a: ")]
    [InlineData(Claim + ", job: {podLabels: {slotwise.dev/cluster: a}}", "job.podLabels: slotwise.dev/cluster: ")]
    [InlineData(Claim + ", job: {podLabels: {team: a b}}", "job.podLabels: a b: ")]
    [InlineData(Claim + ", job: {podAnnotations: {a b: c}}", "job.podAnnotations: a b: ")]
    [InlineData(Claim + ", job: {env: [{name: SLOTWISE_TASK}]}", "job.env[0]: SLOTWISE_TASK: ")]
    [InlineData(Claim + ", job: {env: [{name: A, valueFrom: {}}]}", "job.env[0]: A: needs one of")]
    public void A_mistake_is_named(string backup, string message)
    {
        RedisClusterValidation.TryValidate(ClusterWith($"backup: {{{backup}}}"), out var errors);

        Assert.StartsWith($"spec.backup.{message}", $"{Assert.Single(errors)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://bucket.vpce-1.s3.eu-central-1.vpce.amazonaws.com", false)]
    [InlineData("https://s3-1.eu-central-1.elb.amazonaws.com", true)]
    [InlineData("https://s3.example", true)]
    public void Only_an_endpoint_of_Amazon_is_no_STS(string endpoint, bool isSts)
    {
        const string Role = "arn:aws:iam::111122223333:role/shop";
        var store = new BackupStore { S3 = new() { Bucket = "b", Endpoint = endpoint, KmsKeyId = "k" } };

        var address = JobStores.AddressOf(store, name => name == "AWS_ROLE_ARN" ? Role : null);

        Assert.Equal((endpoint, "k"), (address.Environment("AWS_ENDPOINT_URL_S3"), address.KmsKeyId));
        Assert.Equal(isSts ? endpoint : null, address.Environment("AWS_ENDPOINT_URL"));
    }

    [Theory]
    [InlineData("volume: {claimName: c}", "Volume = BackupVolume { ClaimName = c }, S3 = , Azure = ")]
    [InlineData(
        "s3: {bucket: b, pathStyle: true, credentialsSecret: {name: s}, kmsKeyId: k}",
        "Volume = , S3 = BackupBucket { Bucket = b, Endpoint = , Region = , PathStyle = True, "
        + "CredentialsSecret = SecretReference { Name = s }, CaSecret =  }, Azure = ")]
    [InlineData(
        "azure: {container: c, credentialsSecret: {name: s}}",
        "Volume = , S3 = , Azure = BackupContainer { Container = c, "
        + "CredentialsSecret = SecretReference { Name = s } }")]
    public void A_store_keeps_the_hash_that_released_reports_have(string store, string printed) => Assert.Equal(
        ContentHash.Of($"ours BackupStore {{ {printed}, Prefix = p, EncryptionSecret =  }}"),
        KeptBackups.SeriesIdOf("ours", TaskOf(ClusterWith($"backup: {{store: {{{store}, prefix: p}}}}")).Store));

    [Theory]
    [InlineData(1, "end the sidecars of pod attempt")]
    [InlineData(0, "")]
    public void A_sidecar_does_not_keep_a_failed_attempt_alive(int exitCode, string steps)
    {
        var plan = new BackupPlan("orders", null, null, new([], "x") { Pods = [Ended(exitCode, "")] }, default, false);

        Assert.Equal(steps, string.Concat(plan.Steps.Select(step => step.Description)));
    }

    [Theory]
    [InlineData("backup: first", true)]
    [InlineData("backup: other", false)]
    [InlineData(Claim + ", id: latest", true)]
    [InlineData(Claim + ", id: latest, cluster: carts", false)]
    [InlineData(Claim + ", id: " + Id, true)]
    [InlineData(Claim + ", id: other", false)]
    [InlineData(Claim + ", files: [" + Id + "/shard-0.rdb.zst]", true)]
    [InlineData("store: {volume: {claimName: copies}}, id: latest", false)]
    public void A_backup_stays_while_a_restore_may_read_it(string source, bool stays)
    {
        var uses = UsesWith(ClusterWith($"restoreFrom: {{{source}}}"));

        Assert.Equal(stays, uses.FindRestoring(countsStalled: true) is not null);
    }

    [Fact]
    public void No_report_goes_on_claiming_or_holding_deleted_files_unless_those_were_a_copy()
    {
        var uses = UsesWith(ClusterWith($"backup: {{{Claim}}}"));

        var report = Assert.Single(uses.ListCorrections("shop")).Report;

        Assert.Equal((JobReport.Expired, null), (report.Reason, report.Backup));
        Assert.Equal([new("other", 1)], report.Kept!.Held!);
        Assert.Empty((uses with { Place = "s3://copies" }).ListCorrections("shop"));
        Assert.Empty((uses with { Server = "https://mirror.example/" }).ListCorrections("shop"));
    }

    static BackupUses UsesWith(RedisCluster cluster)
    {
        var report = new JobReport(JobReport.Completed, "")
        {
            Resource = "first",
            Backup = new(Id, new() { Volume = new() { ClaimName = "backups" } }, "ours", default, 1, 1, 1),
            Kept = new("", default, []) { Held = [new(Id, 1), new("other", 1)] },
        };
        var backup = new RedisBackup
        {
            Metadata = cluster.Metadata.With(JobReport.Annotation.To(report)) with { Name = "first" },
            Spec = new() { Cluster = "orders" },
        };
        return new BackupUses(BackupId.Parse(Id)!, "PVC shop/backups", [cluster], [backup]) { Server = "" };
    }

    static RedisCluster ClusterWith(string spec) => KubernetesYaml
        .Read($"metadata: {{name: orders, namespace: shop, uid: u}}\nspec: {{shards: 1, image: redis, {spec}}}")
        .Deserialize(RedisCluster.JsonTypeInfo)!;

    static JobTask TaskOf(RedisCluster cluster) => new("shop", "orders", cluster.Spec.Backup!.Store);

    static V1PodTemplateSpec PodOf(RedisCluster cluster) =>
        JobObjects.Build(cluster, cluster, TaskOf(cluster), cluster.Spec.Backup!.Job ?? new(), false).Spec!.Template!;

    static V1Pod Ended(int exitCode, string message) => new()
    {
        Metadata = new() { Name = "attempt" },
        Status = new("Running", ContainerStatuses:
        [
            new() { Name = "mesh", State = new(Running: new()) },
            new() { Name = JobObjects.Container, State = new(Terminated: new(exitCode, Message: message)) },
        ]),
    };
}
