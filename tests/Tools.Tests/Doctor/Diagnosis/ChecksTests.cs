using System.Text.RegularExpressions;
using Slotwise.Entities;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Access;
using Slotwise.Reconcilers.Tests.Encryption;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Tools.CommandLine;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Tests.Doctor.Diagnosis;

/// <summary>All that the doctor finds in each situation, in its order: urgency and check, then words of the problem or its remedy.</summary>
public sealed class ChecksTests
{
    const string NoSecondCopy = "Warning lag: has no replica in sync";

    static readonly Dictionary<string, (Patient Patient, string[] Findings)> Table = new()
    {
        ["all is well"] = (Healthy(), []),
        ["all is well with many replicas"] = (Healthy(5, 2), []),

        // ---- coverage
        ["a shard is gone"] = (
            Healthy().Is(given => given.Ended("orders-1-0").Ended("orders-1-1")),
            ["Critical coverage: slots 5461-10922 (5462 of 16384)", "Warning pods: describe pod orders-1-0 -n default", "Warning pods: orders-1-1"]),
        ["a master has ended, and its replica is there"] = (
            Healthy().Is(given => given.Ended("orders-1-0")),
            ["Critical coverage: the operator will ", "Critical operator: Promoting", "Warning pods: orders-1-0"]),
        ["two masters claim a slot"] = (
            Healthy().Server("orders-1-0", master => master.Slots = master.Slots.Union(SlotSet.Of(7))),
            ["Critical coverage: orders-0-0, orders-1-0 each claim slot 7", "Warning operator: Asking"]),
        ["a master does not serve"] = (Healthy().Server("orders-1-0", master => master.IsOk = false), ["Critical coverage: cluster_state is fail on orders-1-0"]),

        // ---- operator
        ["no operator runs"] = (Healthy() with { HasOperator = false }, ["Warning operator: no operator manages"]),
        ["a paused cluster has a ghost"] = (
            Healthy().Spec(spec => spec with { Paused = true }).Server("orders-0-0", server => server.AlsoKnows.Add(Given.NodeWithoutPod)),
            ["Warning operator: spec.paused is true", "Warning ghosts: set spec.paused to false, and the operator will have it forgotten"]),
        ["the operator refuses a change"] = (
            Healthy().Is(given => given.Wants(spec => spec with { Config = Config("maxmemory-POLICY", "x") })),
            ["Warning operator: InvalidSpec: "]),
        ["a server refused a step"] = (Healthy().Stalled("KeyConflict"), ["Critical operator: KeyConflict: as reported"]),
        ["pods are being replaced"] = (Healthy().Is(given => given.Wants(spec => spec with { Image = "redis:8.8" })), ["Note operator: a change is not finished: updating"]),

        // ---- backup
        ["the last backup is too old"] = (
            Healthy()
                .Spec(spec => spec with
                {
                    Backup = new() { Store = new() { Volume = new() { ClaimName = "b" } }, Schedule = "@daily" },
                })
                .Is(given => given.Observed(seen => seen with
                {
                    Cluster = seen.Cluster with { Status = new() { LastBackupTime = seen.At.AddDays(-3) } },
                })),
            ["Warning backup: one was due at", "Warning configuration: users", "Note backup: with its namespace"]),

        // ---- mesh
        ["the cluster works in a mesh"] = (Healthy().Is(given => given.Marked("orders-1-1", GivenMesh.Istio)), ["Note mesh: sidecar.istio.io/inject"]),
        ["a pod in a mesh is silent"] = (
            Healthy().Is(given => given.Silent("orders-1-1").Marked("orders-1-1", GivenMesh.Istio)),
            ["Warning mesh: Istio takes over the traffic of orders-1-1", "Warning pods: orders-1-1: no answer", NoSecondCopy]),

        // ---- pods
        ["a replica does not answer"] = (Healthy().Is(given => given.Silent("orders-1-1")), ["Warning pods: orders-1-1: no answer", NoSecondCopy]),
        ["a host does not report"] = (
            Healthy().Is(given => given.Host("host-1", host => host with { ReadySince = null })),
            ["Warning pods: node host-1 does not report"]),
        ["a server crashed an hour ago"] = (Healthy().Restarted("Error", hoursAgo: 1), ["Note pods: --previous"]),
        ["a server ran out of memory an hour ago"] = (Healthy().Restarted("OOMKilled", hoursAgo: 1), ["Warning memory: orders-1-1 ran out of memory"]),
        ["a server ran out of memory last week"] = (Healthy().Restarted("OOMKilled", hoursAgo: 170), []),

        // ---- access
        ["everybody outside may get in"] = (Healthy().Is(given => given.Exposed(GivenGateway.NodePorts)), []),
        ["everybody outside gets in, and nobody chose that"] = (
            Healthy().Is(given => given.Exposed(GivenGateway.NodePorts).Undecided()),
            ["Warning credentials: an external address"]),
        ["an address leads to another pod"] = (
            Healthy().Is(given => given.Exposed(GivenGateway.NodePorts)).Reported("Exposed", "False", "WrongPod"),
            ["Critical access: WrongPod: as reported"]),

        // ---- agreement
        ["a server does not know another"] = (
            Healthy().Server("orders-0-1", server => server.Believes["orders-2-1"] = _ => null),
            ["Warning operator: Meeting", "Warning agreement: orders-0-1 does not know orders-2-1"]),
        ["a server is wrong about slots"] = (
            Healthy().Server("orders-0-1", server => server.Believes["orders-2-0"] = node => node with { Slots = node.Slots.Take(5) }),
            ["Warning agreement: orders-0-1 is wrong about those of orders-2-0"]),
        ["a server is wrong about a role"] = (
            Healthy().Server("orders-0-0", server => server.Believes["orders-2-1"] = node => node with { MasterId = null, Flags = ClusterNodeFlags.Master }),
            ["Warning agreement: who follows whom"]),
        ["a server does not hear another"] = (
            Healthy().Server("orders-0-0", server => server.Believes["orders-2-1"] = node => node with { Flags = node.Flags | ClusterNodeFlags.PossiblyFailing }),
            ["Warning agreement: orders-0-0 does not hear orders-2-1"]),
        ["two masters share an epoch"] = (Healthy().Server("orders-1-0", master => master.Epoch = 1), ["Warning agreement: orders-0-0, orders-1-0 share epoch 1"]),

        // ---- open slots, ghosts
        ["a move was interrupted"] = (Interrupted(), ["Warning open slots: the operator will finish the move"]),
        ["a move was interrupted, and no operator runs"] = (
            Interrupted() with { HasOperator = false },
            ["Warning operator: no operator", "Warning open slots: start the operator, which will finish the move"]),
        ["a node is gone"] = (
            Healthy().Server("orders-0-0", server => server.AlsoKnows.Add(Given.NodeWithoutPod)),
            ["Warning ghosts: (10.9.9.9) runs in none of the pods, but is known to orders-0-0"]),

        // ---- placement
        ["a shard is on one host"] = (
            Healthy().Server("orders-1-1", replica => replica.Host = "host-1"),
            ["Warning placement: all pods of shard 1 share node host-1"]),
        ["a shard is on one host, as the spec allows"] = (
            Healthy().Spec(spec => spec with { Scheduling = new() { Hosts = Spread.None } }).Server("orders-1-1", replica => replica.Host = "host-1"),
            ["Note placement: all pods of shard 1"]),
        ["two of three hosts share a zone"] = (
            Healthy().Zones("a", "a", "b"),
            ["Warning placement: all pods of shard 0 share zone a", "Warning placement: zone a runs 2 of 3 masters"]),
        ["there is one zone"] = (Healthy().Zones("a", "a", "a"), []),
        ["most masters are on one host"] = (
            Healthy().Server("orders-1-0", master => master.Host = "host-0").Server("orders-1-1", replica => replica.Host = "host-1"),
            ["Warning placement: the operator will hand over"]),
        ["there are two shards"] = (Healthy(2), ["Note placement: set spec.shards to 3"]),

        // ---- persistence
        ["the append-only file takes no writes"] = (Healthy().Says("orders-1-0", "aof_last_write_status:err"), ["Critical persistence: MISCONF"]),
        ["a rewrite failed"] = (Healthy().Says("orders-1-0", "aof_last_bgrewrite_status:err"), ["Warning persistence: the last rewrite"]),
        ["a snapshot failed"] = (Healthy().Says("orders-1-0", "rdb_last_bgsave_status:err"), ["Warning persistence: the last snapshot failed on orders-1-0"]),
        ["a snapshot failed that the spec asks for"] = (
            Healthy().Spec(spec => spec with { Config = Config("save", "60 1") }).Says("orders-1-0", "rdb_last_bgsave_status:err"),
            ["Critical persistence: MISCONF"]),
        ["the disk is slow"] = (Healthy().Counts("orders-1-0", "aof_delayed_fsync:3", "aof_delayed_fsync:4"), ["Warning persistence: the disk"]),
        ["the disk was slow"] = (Healthy().Counts("orders-1-0", "aof_delayed_fsync:3", "aof_delayed_fsync:3"), []),
        ["volumes get only dumps"] = (
            Healthy().Spec(spec => spec with { Config = Config("appendonly", "no") }),
            ["Note persistence: since the last snapshot"]),
        ["volumes stay empty"] = (
            Healthy().Spec(spec => spec with
            {
                Config = new Dictionary<string, IntOrString> { ["appendonly"] = "no", ["save"] = "" },
            }),
            ["Warning persistence: write no keys to their volumes"]),
        ["there are no volumes"] = (Healthy().Spec(spec => spec with { Storage = null }), ["Note persistence: in memory only"]),
        ["there are no replicas"] = (Healthy(3, 0), ["Note persistence: no shard has a replica"]),

        // ---- lag
        ["a link is down"] = (
            Healthy().Says("orders-1-1", "master_link_status:down", "master_link_down_since_seconds:42"),
            ["Warning lag: orders-1-1 has had no link to orders-1-0 for 42 s", NoSecondCopy]),
        ["one of two replicas copies its master"] = (Healthy(3, 2).Says("orders-1-1", "master_sync_in_progress:1"), ["Warning lag: is copying all keys"]),
        ["a replica lacks what its master had a second ago"] = (
            Healthy().Counts("orders-1-0", "master_repl_offset:2000", "master_repl_offset:3048"),
            ["Warning lag: more than a second and 2.0 KiB behind orders-1-0"]),
        ["a busy replica is a moment behind"] = (Healthy().Counts("orders-1-0", "master_repl_offset:900", "master_repl_offset:90000000"), []),
        ["a replica acknowledges nothing"] = (
            Healthy().Says("orders-1-0", "slave0:ip=10.0.1.1,port=6379,state=online,offset=1000,lag=9"),
            ["Warning lag: acknowledged nothing to orders-1-0 for 9 s"]),

        // ---- memory
        ["memory is nearly full"] = (Healthy().Says("orders-1-0", "used_memory:85000000"), ["Warning memory: uses 85 % of its maxmemory"]),
        ["memory is full"] = (Healthy().Says("orders-1-0", "used_memory:100000000"), ["Critical memory: refuses writes with OOM"]),
        ["writes are refused"] = (Healthy().Counts("orders-1-0", "errorstat_OOM:count=1", "errorstat_OOM:count=2"), ["Critical memory: OOM"]),
        ["a cache is full"] = (Healthy().Says("orders-1-0", "used_memory:100000000", "maxmemory_policy:allkeys-lru"), ["Note memory: evicts keys"]),
        ["no key can expire, and only such are evicted"] = (
            Healthy().Says("orders-1-0", "used_memory:90000000", "maxmemory_policy:volatile-lru"),
            ["Warning memory: can evict no key"]),
        ["buffers of replicas do not count"] = (Healthy().Says("orders-1-0", "used_memory:90000000", "mem_not_counted_for_evict:50000000"), []),
        ["a process nears its limit"] = (
            Healthy().Spec(spec => spec with { Resources = Limit }).Is(given => given.Pod("orders-1-1", WithLimit)).Says("orders-1-1", "used_memory_rss:1000000000"),
            ["Warning memory: the kernel kills it at 1.0 GiB"]),
        ["the defaults decline a memory limit"] = (Healthy().Runs("maxmemory:0"), []),
        ["an existing cluster is open and unbounded"] = (
            Healthy().Runs("maxmemory:0").Is(given => given.Undecided()),
            ["Warning memory: or set it to 0", "Warning credentials: or set it to false"]),
        ["it has a maxmemory of its own"] = (Healthy().Is(given => given.Undecided()), ["Warning credentials: a pod"]),
        ["its spec declines the limit"] = (
            Healthy().Runs("maxmemory:0").Is(given => given.Undecided().Observed(seen =>
                seen.WithResource(seen.Cluster with { Spec = seen.Cluster.Spec with { Resources = NoLimit } }))),
            ["Warning credentials: a pod"]),
        ["its spec declines the password"] = (
            Healthy().Is(given => given.Undecided().Then(spec => spec with { Auth = new() { Enabled = false } })), []),

        // ---- volumes
        ["a volume is full, and another nearly"] = (
            Healthy().Server("orders-0-0", server => server.Volume = VolumeLevel.NearlyFull).Server("orders-1-0", server => server.Volume = VolumeLevel.Full),
            ["Critical volumes: orders-1-0 is 95 % full", "Warning volumes: raise spec.storage.size, which is 1Gi"]),
        ["the next rewrite does not fit"] = (Healthy().AppendsTo(400_000_000), ["Warning volumes: needs about 1.1 GiB"]),
        ["the next rewrite fits"] = (Healthy().AppendsTo(300_000_000), []),
        ["a claim in use was deleted"] = (
            Healthy().Is(given => given.Claim("orders-1-0", claim => claim with { Metadata = claim.Metadata with { DeletionTimestamp = Given.Now } })),
            ["Warning volumes: PVC data-orders-1-0 was deleted", "Note operator: 1 pod is still to be replaced"]),
        ["a claim has lost its volume"] = (
            Healthy().Is(given => given.Claim("orders-1-0", claim => claim with { Status = new() { Phase = "Lost" } })),
            ["Critical volumes: has lost its volume"]),

        // ---- configuration
        ["a directive of the spec was changed"] = (
            Healthy().Server("orders-1-0", server => server.Config["appendfsync"] = "no"),
            ["Warning configuration: appendfsync should be everysec, but is no on orders-1-0"]),
        ["another directive was changed on one server"] = (
            Healthy().Has("hz", pod => pod == "orders-1-0" ? "50" : "10"),
            ["Warning configuration: hz was set by hand, and a restart undoes that: it is 50 on orders-1-0, and 10 on"]),
        ["the policy was changed on all servers"] = (Healthy().Has("maxmemory-policy", _ => "allkeys-lru"), ["Warning configuration: maxmemory-policy was set by hand"]),
        ["an auth names a Secret and is not enabled"] = (
            Healthy().Is(given => given.Wants(spec =>
                spec with { Auth = new() { Enabled = false, PasswordSecret = new() { Name = "mine" } } })),
            ["Warning credentials: so the password in Secret mine (spec.auth.passwordSecret) is not used"]),
        ["a password differs"] = (
            Healthy().Has("search.api-token", pod => pod == "orders-1-0" ? "1234" : ""),
            ["Warning configuration: it is (hidden) on orders-1-0, and empty on"]),
        ["each server announces its own name"] = (Healthy().Has("cluster-announce-hostname", pod => pod), []),
        ["a Service was deleted"] = (
            Healthy().Is(given => given.Objects(objects => objects with { Services = [objects.Services[0]] })),
            ["Warning configuration: the operator will apply Service orders"]),

        // ---- versions
        ["a release can lose a move"] = (
            Healthy().Runs("redis_version:7.0.12"),
            ["Warning versions: set spec.image to 7.0.13 or later", "Note versions: CVE-2025-49844"]),
        ["an advisory is no alarm"] = (Healthy().Runs("redis_version:7.0.15"), ["Note versions: set spec.image to 7.2.11 or later"]),
        ["a line has the fix"] = (Healthy().Runs("redis_version:7.4.6"), []),
        ["a later line lacks it"] = (
            Healthy().Runs("redis_version:8.0.3"),
            ["Note versions: leaves activedefrag off", "Note versions: set spec.image to 8.0.4"]),
        ["a fault needs io-threads"] = (
            Healthy().Runs("valkey_version:9.0.5"),
            ["Note versions: #4968", "Note versions: #5164", "Note versions: #4971", "Note versions: CVE-2026-130822"]),
        ["io-threads break migration jobs"] = (
            Healthy().Runs("valkey_version:9.0.5").Server("orders-0-0", server => server.Config["io-threads"] = "4"),
            [
                "Warning versions: set spec.image to 9.0.6",
                "Note versions: #4968", "Note versions: #5164", "Note versions: #4971", "Note versions: CVE-2026",
            ]),
        ["activedefrag is on where it crashes"] = (
            Healthy().Runs("valkey_version:9.2.1").Has("activedefrag", _ => "yes"),
            ["Warning versions: set spec.image to 9.2.2 or later, or set spec.config.activedefrag"]),
        ["activedefrag is on where it is safe"] = (Healthy().Has("activedefrag", _ => "yes"), []),
        ["hash fields expire under activedefrag"] = (
            Healthy().Runs("db0:keys=100,expires=0,avg_ttl=0,subexpiry=5").Has("activedefrag", _ => "yes"),
            ["Warning versions: #15950"]),
        ["other versions may not read the keys"] = (Healthy().Runs("redis_version:8.10.3"), ["Note versions: 8.10.4"]),
        ["Valkey is not taken for the Redis that it imitates"] = (Healthy().Runs("redis_version:7.2.4", "valkey_version:9.1.5"), []),
        ["a tag has moved"] = (
            Healthy().Says("orders-1-1", "redis_version:8.8.1"),
            ["Warning versions: Redis 8.8.1 on orders-1-1", "Warning versions: #16099"]),

        // ---- budgets
        ["a second budget selects the pods"] = (
            Healthy().Budget(new() { MatchLabels = new Dictionary<string, string> { [RedisClusterLabels.Cluster] = "orders" } }, allowed: 1),
            ["Warning budgets: kubectl delete pdb theirs -n default"]),
        ["a budget selects all pods of the namespace"] = (Healthy().Budget(new(), allowed: 1), ["Warning budgets: have another budget"]),
        ["a budget selects other pods"] = (
            Healthy().Budget(new() { MatchExpressions = [new() { Key = RedisClusterLabels.Cluster, OperatorProperty = "NotIn", Values = ["orders"] }] }, allowed: 0),
            []),
        ["the only budget never allows an eviction"] = (
            Healthy(3, 0).Budget(new() { MatchExpressions = [new() { Key = RedisClusterLabels.Shard, OperatorProperty = "In", Values = ["1"] }] }, allowed: 0),
            ["Warning budgets: a drain of host-1 hangs", "Note persistence: no shard has a replica"]),
        ["the budget of a shard is spent"] = (
            Healthy().Is(given => given.Objects(objects => objects with
            {
                DisruptionBudgets = [objects.DisruptionBudgets[0] with { Status = new() { CurrentHealthy = 1, ExpectedPods = 2 } }, .. objects.DisruptionBudgets.Skip(1)],
            })),
            ["Warning budgets: get all its pods ready before you drain"]),

        // ---- clients
        ["a client ignores redirects"] = (
            Healthy().Counts("orders-1-0", "errorstat_MOVED:count=10", "errorstat_MOVED:count=60"),
            ["Warning clients: right now: 50 MOVED errors on orders-1-0"]),
        ["a client ignored redirects"] = (Healthy().Says("orders-1-0", "errorstat_MOVED:count=60"), ["Note clients: 60 MOVED errors"]),
        ["clients were redirected after a failover"] = (Healthy().Says("orders-1-0", "errorstat_MOVED:count=60", "total_commands_processed:100000"), []),
        ["the doctor's own commands hide no redirects"] = (
            Healthy().Says("orders-1-0", "errorstat_MOVED:count=60", "total_commands_processed:100100", "cmdstat_cluster|countkeysinslot:calls=100000,usec=5"),
            ["Note clients: 60 MOVED errors"]),
        ["a client writes to a replica"] = (Healthy().Counts("orders-1-1", "", "errorstat_READONLY:count=1"), ["Warning clients: writes reach a replica"]),
        ["a client mixes slots"] = (Healthy().Counts("orders-1-0", "", "errorstat_CROSSSLOT:count=1"), ["Warning clients: hash tag"]),
        ["a master holds keys of another"] = (Healthy().Holds("orders-1-0", slot: 7), ["Critical clients: other masters own their slots: 3 in slot 7"]),
        ["a master holds keys that it imports"] = (Interrupted().Holds("orders-1-0", slot: 7), ["Warning open slots: slot 7 open on orders-0-0, orders-1-0"]),
        ["connections run out"] = (Healthy().Says("orders-1-0", "maxclients:100", "connected_clients:95"), ["Warning clients: 95 of at most 100"]),

        // ---- only what Kubernetes tells
        ["no server can be reached"] = (
            Healthy().Budget(new(), allowed: 1).Is(given => given.Observed(seen => seen with { Pods = [.. seen.Pods.Select(pod => pod with { Server = null, WhyNoAnswer = "no route" })] })),
            ["Warning budgets: theirs"]),
    };

    static V1ResourceRequirements Limit => new() { Limits = new Dictionary<string, Quantity> { ["memory"] = new("1Gi") } };

    static V1ResourceRequirements NoLimit => new() { Limits = new Dictionary<string, Quantity> { ["memory"] = "0" } };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Keys.Select(name => new TheoryDataRow<string>(name));

    [Theory]
    [MemberData(nameof(Rows))]
    public void Find(string situation)
    {
        var (patient, expected) = Table[situation];

        var found = Checks.Run(patient.Examine()).Select((finding, index) =>
        {
            var (head, text) = ($"{finding.Urgency} {finding.Check}: ", $"{finding.Problem} -> {finding.Remedy}");
            var words = expected.ElementAtOrDefault(index)?.Split(": ", 2)[1];
            return head + (words is not null && text.Contains(words, StringComparison.Ordinal) ? words : text);
        }).ToList();

        Assert.True(expected.SequenceEqual(found), string.Join('\n', found));
    }

    [Fact]
    public void A_suggested_command_keeps_the_context_of_the_doctor()
    {
        var options = (
            from row in Table.Values
            from finding in Checks.Run(row.Patient.Examine())
            let advice = CommandHints.AddContext($"{finding.Remedy}\n{finding.Command}", ["--context", "prod"])
            from option in Regex.Matches(advice, @" -n \S+( --context)?.*")
            select option.Value).ToList();

        Assert.NotEmpty(options);
        Assert.All(options, option => Assert.Contains("--context prod", option));
    }

    [Theory]
    [InlineData(1, 90, null, null)]
    [InlineData(80, 10, Urgency.Warning, "expires on 2026-01-11")]
    [InlineData(90, -1, Urgency.Critical, "has expired")]
    public void A_certificate_is_found_before_it_ends(int daysAgo, int daysLeft, Urgency? urgency, string? words)
    {
        var secret = GivenTls.NewSecret(GivenTls.Authority, daysAgo: daysAgo, daysLeft: daysLeft);
        var patient = Healthy().Is(given => given.WantsTls().CertificateIs(secret).OffersTls(GivenTls.Read(secret)).EncryptsLinks());

        var finding = Checks.Run(patient.Examine()).SingleOrDefault(finding => finding.Check == "credentials");

        Assert.Equal(urgency, finding?.Urgency);
        Assert.Contains(words ?? "", finding?.Problem ?? "");
    }

    [Theory]
    [InlineData("8.6.8", 10, Urgency.Note)]
    [InlineData("8.6.8", 1000, Urgency.Warning)]
    [InlineData("8.6.9", 1000, null)]
    public void Handshakes_that_can_hang_are_found(string version, int clients, Urgency? urgency)
    {
        var patient = Healthy().Runs($"redis_version:{version}", $"connected_clients:{clients}")
            .Is(given => given.WantsTls());

        var finding = Checks.Run(patient.Examine()).SingleOrDefault(finding => finding.Problem.Contains("#16307"));

        Assert.Equal(urgency, finding?.Urgency);
    }

    [Fact]
    public void The_manual_names_every_check_and_every_known_fault()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "cli.md"));
        var checks = Table.Values.SelectMany(row => row.Findings).Select(finding => finding.Split(": ")[0].Split(' ', 2)[1]).Append("credentials").Distinct();

        Assert.All(checks, check => Assert.Contains($"\n| `{check}` |", page));
        Assert.All(KnownBugs.All, fault => Assert.Contains(page.Split('\n'), line => line.Contains(fault.Source) && line.Contains(string.Join(", ", fault.Fixes))));
    }

    static Patient Healthy(int shards = 3, int replicas = 1) =>
        new Patient(Given.Cluster(shards, replicas, "1Gi").Declined())
            .Runs("redis_version:8.8.5", "maxmemory:100000000");

    static Patient Interrupted() => Healthy()
        .Server("orders-0-0", source => (source.Migrating, source.KeysIn) = ([(7, "orders-1-0")], SlotSet.Of(7)))
        .Server("orders-1-0", target => (target.Importing, target.KeysIn) = ([(7, "orders-0-0")], SlotSet.Of(7)))
        .Server("orders-2-0", other => other.KeysIn = SlotSet.Empty);

    static Dictionary<string, IntOrString> Config(string name, string value) => new() { [name] = value };

    static PodObservation WithLimit(PodObservation pod) =>
        pod with { Pod = pod.Pod with { Spec = pod.Pod.Spec! with { Containers = [new() { Name = "redis", Resources = Limit }] } } };
}
