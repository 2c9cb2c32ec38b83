using System.Text;
using Slotwise.Tools.CommandLine;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Tests.Plan;

public sealed class ResourceFileTests
{
    const string Cluster = "apiVersion: redis.slotwise.dev/v1beta1\nkind: RedisCluster\nmetadata:\n  name: orders\nspec:\n  shards: 6\n  image: redis:8.0\n";
    const string Json = "{\n\t\"apiVersion\": \"redis.slotwise.dev/v1beta1\",\n\t\"kind\": \"RedisCluster\",\n\t\"metadata\": {\"name\": \"orders\"},\n\t\"spec\": {\"shards\": 6, \"image\": \"redis:8.0\"}\n}";
    const string Secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\n";

    [Theory]
    [InlineData(Cluster)]
    [InlineData(Json)]
    [InlineData($"---\n# Source: shop/templates/empty.yaml\n---\n# Source: shop/templates/secret.yaml\n{Secret}---\n# Source: shop/templates/redis.yaml\n{Cluster}---\n")]
    [InlineData($"{Secret}\uFEFF---\n{Cluster}")]
    [InlineData($"apiVersion: v1\nkind: List\nitems:\n- {{apiVersion: v1, kind: Service}}\n- {{apiVersion: redis.slotwise.dev/v1beta1, kind: RedisCluster, metadata: {{name: orders}}, spec: {{shards: 6, image: 'redis:8.0'}}}}\n")]
    [InlineData($"{{\"kind\": \"RedisClusterList\", \"items\": [{Json}]}}")]
    public async Task It_is_read_with_any_line_end_and_byte_order_mark(string text)
    {
        foreach (var encoding in (Encoding[])[new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
        {
            foreach (var end in (string[])["\n", "\r\n"])
            {
                var file = await ReadAsync(text.ReplaceLineEndings(end), encoding);

                Assert.Equal(("orders", null, """{"shards":6,"image":"redis:8.0"}"""), (file.Name, file.Namespace, file.Resource["spec"]!.ToJsonString()));
            }
        }
    }

    [Theory]
    [InlineData("", "has no RedisCluster")]
    [InlineData("just words", "has no RedisCluster")]
    [InlineData(Secret, "only Secret (v1)")]
    [InlineData("apiVersion: redis.example.com/v1\nkind: RedisCluster\n", "only RedisCluster (redis.example.com/v1)")]
    [InlineData($"{Cluster}---\n{Cluster}", "has 2 RedisClusters (orders, orders)")]
    [InlineData($"{Cluster}{Cluster}", "is no valid YAML")]
    [InlineData("spec: [\n", "is no valid YAML")]
    [InlineData("\0\0\u0001", "has no RedisCluster")]
    [InlineData("apiVersion: redis.slotwise.dev/v1beta1\nkind: RedisCluster\nspec: {}\nmetadata: 5", "has no metadata.name")]
    [InlineData("apiVersion: redis.slotwise.dev/v1beta1\nkind: RedisCluster\nmetadata: {name: a}", "has no spec")]
    [InlineData($"{Cluster}---\n{Secret}data: {{password: 'not base64!'}}", "Secret login is not base64")]
    public async Task What_is_wrong_with_it_is_named(string text, string words)
    {
        var error = await Assert.ThrowsAsync<UserErrorException>(() => ReadAsync(text, Encoding.UTF8));

        Assert.Contains(words, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Secrets_beside_it_are_read()
    {
        var secret = Assert.Single((await ReadAsync($"{Cluster}---\n{Secret}data: {{a: b25l}}\nstringData: {{b: two}}", Encoding.UTF8)).Secrets);

        Assert.Equal(["one", "two"], secret.Data!.Values.Select(Encoding.UTF8.GetString));
    }

    static async Task<ResourceFile> ReadAsync(string text, Encoding encoding)
    {
        var path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, text, encoding);
            return await ResourceFile.ReadAsync(path, CancellationToken.None);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
