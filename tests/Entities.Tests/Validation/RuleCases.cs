using System.Text.Json;

namespace Slotwise.Entities.Tests.Validation;

/// <summary>Resources that break exactly one rule each, and some at the edge that break none.</summary>
static class RuleCases
{
    /// <summary>The rule's id, the resource's name, what its spec has beside shards and image, and the field at fault.</summary>
    public static IReadOnlyList<(string Rule, string Name, string Spec, string Field)> Broken { get; } =
    [
        ("name-length", new string('a', 41), "{}", "metadata.name"),
        ("name-dns", "7orders", "{}", "metadata.name"),
        ("name-dns", "orders.eu", "{}", "metadata.name"),
        ("name-dns", "orders-", "{}", "metadata.name"),
        ("name-dns", "Orders", "{}", "metadata.name"),
        ("not-zero", "orders", """{"shards":0}""", "spec.shards"),
        ("node-limit", "orders", """{"shards":500,"replicasPerShard":2}""", "spec.shards"),
        ("node-limit", "orders", """{"shards":167,"replicasPerShard":5}""", "spec.shards"),
        ("node-loss-replicas", "orders", """{"replicasPerShard":0,"recovery":{"nodeLoss":"Fast"}}""",
            "spec.recovery.nodeLoss"),
        ("node-loss-settings", "orders", """{"recovery":{"nodeLoss":"Fast"},"config":{"min-replicas-max-lag":5}}""",
            "spec.config.min-replicas-max-lag"),
        ("min-replicas", "orders", """{"config":{"min-replicas-to-write":1}}""", "spec.config.min-replicas-to-write"),
        ("min-replicas", "orders", """{"replicasPerShard":2,"config":{"min-replicas-to-write":"2"}}""", "spec.config.min-replicas-to-write"),
        ("min-replicas", "orders", """{"replicasPerShard":2,"config":{"min-replicas-to-write":"one"}}""", "spec.config.min-replicas-to-write"),
        ("min-replicas", "orders", """{"replicasPerShard":2,"config":{"min-replicas-to-write":-1}}""", "spec.config.min-replicas-to-write"),
        ("directive-name", "orders", """{"config":{"Maxmemory-Policy":"noeviction"}}""", "spec.config.Maxmemory-Policy"),
        ("directive-name", "orders", """{"config":{"hz 10\nport":"1"}}""", "spec.config.hz 10\nport"),
        ("directive-name", "orders", """{"config":{"hz\n":10}}""", "spec.config.hz\n"),
        ("bus-protection", "orders", """{"config":{"cluster-bus-port-protected-mode":"yes"}}""",
            "spec.config.cluster-bus-port-protected-mode"),
        ("directive-owned", "orders", """{"config":{"port":7000}}""", "spec.config.port"),
        ("directive-owned", "orders", """{"config":{"tls-port":7000}}""", "spec.config.tls-port"),
        ("directive-owned", "orders", """{"config":{"cluster-enabled":"no"}}""", "spec.config.cluster-enabled"),
        ("directive-owned", "orders", """{"config":{"cluster-port":7000}}""", "spec.config.cluster-port"),
        ("directive-owned", "orders", """{"config":{"cluster-announce-ip":"10.0.0.1"}}""", "spec.config.cluster-announce-ip"),
        ("directive-owned", "orders", """{"config":{"cluster-config-file":"x"}}""", "spec.config.cluster-config-file"),
        ("directive-owned", "orders", """{"config":{"cluster-allow-replica-migration":"yes"}}""", "spec.config.cluster-allow-replica-migration"),
        ("directive-owned", "orders", """{"config":{"dir":"/"}}""", "spec.config.dir"),
        ("directive-owned", "orders", """{"config":{"aclfile":"x"}}""", "spec.config.aclfile"),
        ("directive-owned", "orders", """{"config":{"user":"x on"}}""", "spec.config.user"),
        ("directive-owned", "orders", """{"config":{"masteruser":"x"}}""", "spec.config.masteruser"),
        ("directive-owned", "orders", """{"config":{"masterauth":"x"}}""", "spec.config.masterauth"),
        ("directive-owned", "orders", """{"config":{"primaryauth":"x"}}""", "spec.config.primaryauth"),
        ("directive-owned", "orders", """{"config":{"requirepass":"x"}}""", "spec.config.requirepass"),
        ("directive-owned", "orders", """{"config":{"protected-mode":"yes"}}""", "spec.config.protected-mode"),
        ("directive-rename", "orders", """{"config":{"rename-command":"x y"}}""", "spec.config.rename-command"),
        ("directive-owned", "orders", """{"config":{"include":"x"}}""", "spec.config.include"),
        ("directive-owned", "orders", """{"config":{"loadmodule":"x"}}""", "spec.config.loadmodule"),
        ("directive-owned", "orders", """{"config":{"replicaof":"x 1"}}""", "spec.config.replicaof"),
        ("directive-alias", "orders", """{"config":{"slaveof":"x 1"}}""", "spec.config.slaveof"),
        ("directive-alias", "orders", """{"config":{"min-slaves-to-write":1}}""", "spec.config.min-slaves-to-write"),
        ("directive-alias", "orders", """{"config":{"cluster-slave-validity-factor":0}}""", "spec.config.cluster-slave-validity-factor"),
        ("node-timeout", "orders", """{"config":{"cluster-node-timeout":1999}}""", "spec.config.cluster-node-timeout"),
        ("node-timeout", "orders", """{"config":{"cluster-node-timeout":"60001"}}""", "spec.config.cluster-node-timeout"),
        ("node-timeout", "orders", """{"config":{"cluster-node-timeout":"15s"}}""", "spec.config.cluster-node-timeout"),
        ("validity-factor", "orders", """{"config":{"cluster-replica-validity-factor":0}}""", "spec.config.cluster-replica-validity-factor"),
        ("busy-threshold", "orders", """{"config":{"busy-reply-threshold":0}}""", "spec.config.busy-reply-threshold"),
        ("busy-threshold", "orders", """{"config":{"busy-reply-threshold":"30001"}}""", "spec.config.busy-reply-threshold"),
        ("directive-alias", "orders", """{"config":{"lua-time-limit":5000}}""", "spec.config.lua-time-limit"),
        ("user-name", "orders", """{"users":[{"name":"default","passwordSecrets":[{"name":"x"}]}]}""", "spec.users[0].name"),
        ("user-name", "orders", """{"users":[{"name":"slotwise-operator","passwordSecrets":[{"name":"x"}]}]}""", "spec.users[0].name"),
        ("user-password", "orders", """{"users":[{"name":"app"}]}""", "spec.users[0].passwordSecrets"),
        (
            "user-password",
            "orders",
            """{"users":[{"name":"app","generatePassword":false}]}""",
            "spec.users[0].passwordSecrets"
        ),
        ("user-rules", "orders", """{"users":[{"name":"app","passwordSecrets":[{"name":"x"}],"rules":"~* >secret +@read"}]}""", "spec.users[0].rules"),
        ("user-rules", "orders", """{"users":[{"name":"app","passwordSecrets":[{"name":"x"}],"rules":"#0 ~*"}]}""", "spec.users[0].rules"),
        ("user-rules", "orders", """{"users":[{"name":"app","passwordSecrets":[{"name":"x"}],"rules":"~* nopass"}]}""", "spec.users[0].rules"),
        ("user-rules", "orders", """{"users":[{"name":"app","passwordSecrets":[{"name":"x"}],"rules":"NoPass ~*"}]}""", "spec.users[0].rules"),
        ("user-rules", "orders", """{"users":[{"name":"app","passwordSecrets":[{"name":"x"}],"rules":"off ~*"}]}""", "spec.users[0].rules"),
        ("image", "orders", """{"image":""}""", "spec.image"),
        ("storage-size", "orders", """{"storage":{"whenDeleted":"Delete"}}""", "spec.storage.size"),
        ("tls-secret", "orders", """{"tls":{"secretName":"x","certManager":{"name":"ca"}}}""", "spec.tls"),
        ("tls-issuer-group", "orders", """{"tls":{"certManager":{"name":"ca","kind":"issuer"}}}""", "spec.tls.certManager.kind"),
        ("metrics-port", "orders", """{"metrics":{"enabled":true,"port":6379}}""", "spec.metrics.port"),
        ("metrics-port", "orders", """{"metrics":{"enabled":true,"port":6381}}""", "spec.metrics.port"),
        ("metrics-port", "orders", """{"metrics":{"enabled":true,"port":20000}}""", "spec.metrics.port"),
        ("metrics-port", "orders", """{"metrics":{"enabled":true,"port":29999}}""", "spec.metrics.port"),
        ("access-source-ranges", "orders", """{"access":{"type":"NodePort","loadBalancerSourceRanges":["203.0.113.0/24"]}}""", "spec.access.loadBalancerSourceRanges"),
        ("access-endpoint-type", "orders", """{"access":{"type":"NodePort"},"config":{"cluster-preferred-endpoint-type":"unknown-endpoint"}}""", "spec.config.cluster-preferred-endpoint-type"),
    ];

    public static IReadOnlyList<(string Name, string Spec)> Sound { get; } =
    [
        ("orders", "{}"),
        (new string('a', 40), "{}"),
        ("a", "{}"),
        ("orders-7-eu", "{}"),
        ("orders", """{"users":[{"name":"app","generatePassword":true}]}"""),
        ("orders", """{"shards":500,"replicasPerShard":1}"""),
        ("orders", """{"shards":166,"replicasPerShard":5}"""),
        ("orders", """{"replicasPerShard":0,"config":{"min-replicas-to-write":0}}"""),
        ("orders", """{"replicasPerShard":5,"config":{"min-replicas-to-write":"4"}}"""),
        ("orders", """{"config":{"cluster-node-timeout":2000,"cluster-replica-validity-factor":1}}"""),
        ("orders", """{"config":{"cluster-node-timeout":"60000","cluster-replica-validity-factor":"10"}}"""),
        ("orders", """{"config":{"busy-reply-threshold":30000}}"""),
        ("orders", """{"config":{"save":"","client-output-buffer-limit":"replica 0 0 0","maxmemory":"1gb","import-mode":"no","portability":1}}"""),
        ("orders", """{"auth":{"enabled":true,"passwordSecret":{"name":"x"},"gracePeriod":"1h30m"}}"""),
        ("orders", """{"users":[{"name":"app","passwordSecrets":[{"name":"x"},{"name":"x","key":"old"}],"rules":"~on:* ~#* &> +@read -get (~y +@write)\n"},{"name":"mydefault","passwordSecrets":[{"name":"x"}]}]}"""),
        ("orders", """{"auth":{"enabled":false},"users":[],"metrics":{"enabled":false},"access":{"type":"Internal"}}"""),
        ("orders", """{"access":{"type":"LoadBalancer","hostname":"{pod}.redis.example.com","loadBalancerSourceRanges":["203.0.113.0/24"],"gateway":{"replicas":3}}}"""),
        ("orders", """{"tls":{"certManager":{"name":"ca","kind":"AWSPCAIssuer","group":"awspca.cert-manager.io"}}}"""),
        ("orders", """{"tls":{"certManager":{"name":"ca"},"caSecret":{"name":"root"}}}"""),
        ("orders", """{"metrics":{"enabled":true}}"""),
        ("orders", """{"metrics":{"enabled":false,"port":6379}}"""),
        ("orders", """{"metrics":{"enabled":true,"port":6378}}"""),
        ("orders", """{"metrics":{"enabled":true,"port":6382}}"""),
        ("orders", """{"metrics":{"enabled":true,"port":19999}}"""),
        ("orders", """{"metrics":{"enabled":true,"port":30000}}"""),
    ];

    /// <summary>The spec as people type it: what Kubernetes takes for a pod, and redis.conf for a directive.</summary>
    public static TheoryData<string> Typed { get; } =
    [
        """{"resources":{"limits":{"cpu":0.5,"memory":"1Gi"}}}""",
        """{"resources":{"requests":{"memory":"512m"}}}""",
        """{"resources":{"limits":{"cpu":".5","memory":"1.5Gi"}}}""",
        """{"resources":{"limits":{"memory":"1e9","hugepages-2Mi":"0"},"requests":{"memory":"128974848000m","cpu":1}}}""",
        """{"storage":{"size":"0.5Ti","storageClassName":""}}""",
        """{"storage":{"size":"1e10"}}""",
        """{"scheduling":{"priorityClassName":"","nodeSelector":{},"tolerations":[]}}""",
        """{"config":{"latency-tracking-info-percentiles":99.9,"activedefrag":false,"lazyfree-lazy-eviction":true,"maxmemory-policy":null,"timeout":0,"notify-keyspace-events":""}}""",
        """{"config":null,"resources":null,"scheduling":null,"podTemplate":null}""",
    ];

    public static RedisCluster Resource(string name, string spec)
    {
        var fields = JsonSerializer.Deserialize<SortedDictionary<string, JsonElement>>(spec)!;
        fields.TryAdd("shards", JsonSerializer.SerializeToElement(3));
        fields.TryAdd("image", JsonSerializer.SerializeToElement("redis:7.0"));
        var text = JsonSerializer.Serialize(new { metadata = new { name }, spec = fields });
        return JsonSerializer.Deserialize(text, RedisCluster.JsonTypeInfo)!;
    }
}
