using System.Text.Json;
using Slotwise.Entities.Json;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Objects;

public sealed class MemoryDefaultsTests
{
    const string Buffers = "client-output-buffer-limit";
    const string Bus = "cluster-link-sendbuf-limit";
    const string NoAof = """ "storage": {"size": "2Gi"}, "config": {"appendonly": "no"} """;
    const string OwnSave = """ "storage": {"size": "2Gi"}, "config": {"appendonly": "no", "Save": ""} """;

    [Theory]
    [InlineData(2048, "", "maxmemory-clients", "359mb")]
    [InlineData(1024, """ "storage": {"size": "4Gi"} """, "maxmemory-clients", "307mb")]
    [InlineData(1024, """ "config": {"maxmemory": "900mb"} """, "maxmemory-clients", "30mb")]
    [InlineData(128, "", "maxmemory-clients", "16mb")]
    [InlineData(0, "", "maxmemory-clients", "50%")]
    [InlineData(2048, """ "config": {"maxmemory-clients": "0"} """, "maxmemory-clients", "0")]
    [InlineData(2048, "", Buffers, "normal 0 0 0 replica 341mb 0 0 pubsub 32mb 8mb 60")]
    [InlineData(0, "", Buffers, "normal 0 0 0 replica 256mb 0 0 pubsub 32mb 8mb 60")]
    [InlineData(
        512,
        """ "config": {"client-output-buffer-limit": "pubsub 1mb 0 0"} """,
        Buffers,
        "normal 0 0 0 replica 85mb 0 0 pubsub 1mb 0 0")]
    [InlineData(
        512,
        """ "config": {"client-output-buffer-limit": "slave 1gb 512mb 120"} """,
        Buffers,
        "normal 0 0 0 replica 1gb 512mb 120 pubsub 32mb 8mb 60")]
    [InlineData(512, """ "config": {"client-output-buffer-limit": "pubsub 1mb"} """, Buffers, "pubsub 1mb")]
    [InlineData(0, "", "rdbcompression", "no")]
    [InlineData(1024, """ "storage": {"size": "3Gi"} """, "rdbcompression", "no")]
    [InlineData(1024, """ "storage": {"size": "2Gi"} """, "rdbcompression", null)]
    [InlineData(0, """ "storage": {"size": "2Gi"} """, "rdbcompression", null)]
    [InlineData(0, """ "storage": {"size": "2Gi"} """, "repl-diskless-load", "on-empty-db")]
    [InlineData(0, """ "storage": {"size": "2Gi"}, "config": {"appendonly": "no"} """,
        "repl-diskless-load", null)]
    [InlineData(128, "", Bus, "16mb")]
    [InlineData(256, "", Bus, "32mb")]
    [InlineData(8192, "", Bus, "192mb")]
    [InlineData(0, "", Bus, "256mb")]
    [InlineData(0, """ "config": {"maxmemory": "120mb"} """, Bus, "20mb")]
    [InlineData(2048, """ "config": {"client-output-buffer-limit": "pubsub 100mb 0 0"} """, Bus, "100mb")]
    [InlineData(2048, """ "config": {"cluster-link-sendbuf-limit": "0"} """, Bus, "0")]
    [InlineData(0, NoAof, "save", "3600 1 300 100 60 10000")]
    [InlineData(0, NoAof, "stop-writes-on-bgsave-error", "no")]
    [InlineData(0, OwnSave, "save", "")]
    [InlineData(0, OwnSave, "stop-writes-on-bgsave-error", null)]
    [InlineData(0, """ "storage": {"size": "2Gi"} """, "save", "")]
    [InlineData(0, """ "config": {"appendonly": "no"} """, "save", "")]
    public void A_setting_follows_from_the_memory_and_the_spec(int mebibytes, string spec, string name, string? value)
    {
        var more = spec == "" ? "" : $", {spec}";
        var json = $$"""{"metadata": {"name": "orders"}, "spec": {"shards": 1, "image": "redis:8.8"{{more}} } }""";
        var cluster = JsonSerializer.Deserialize(json, RedisClusterJson.Default.RedisCluster)!;

        var directives = RedisConfig.Directives(cluster, mebibytes == 0 ? null : (long)mebibytes << 20);

        Assert.Equal(value, directives.GetValueOrDefault(name));
    }
}
