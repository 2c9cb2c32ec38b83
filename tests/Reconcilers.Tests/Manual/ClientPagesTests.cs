using Slotwise.Entities.Tests;

namespace Slotwise.Reconcilers.Tests.Manual;

/// <summary>The pages about clients show the very code that <c>make suite NAME=clients</c> runs.</summary>
public sealed class ClientPagesTests
{
    [Fact]
    public void The_user_of_the_security_page_has_the_recommended_rules()
    {
        var rules = Repository.Read("docs/clients.md").Split('\n')
            .Single(line => line.StartsWith("~* ", StringComparison.Ordinal))
            .Replace("*", "cart:*", StringComparison.Ordinal);
        var lines = Repository.Read("docs/security.md").Split('\n', StringSplitOptions.TrimEntries);
        Assert.Contains($"rules: >- {rules} ```", string.Join(' ', lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("clients.md", "once.lua")]
    [InlineData("clients/redis-py.md", "redis-py/connection.py")]
    [InlineData("clients/ioredis.md", "ioredis/connection.js")]
    [InlineData("clients/go-redis.md", "go-redis/connection.go")]
    [InlineData("clients/jedis.md", "jedis/src/main/java/Cluster.java")]
    [InlineData("clients/jedis.md", "jedis/src/main/java/Binding.java")]
    [InlineData("clients/jedis.md", "jedis/stores.sh")]
    [InlineData("clients/stackexchange.md", "stackexchange/Connection.cs")]
    public void A_page_shows_the_whole_file(string page, string file)
    {
        var code = Repository.Read($"tests/EndToEnd/Clients/{file}");
        Assert.True(
            Repository.Read($"docs/{page}").Contains($"\n{code}```\n", StringComparison.Ordinal),
            $"docs/{page} has no block that equals tests/EndToEnd/Clients/{file}: copy the file into it");
    }

    [Theory]
    [InlineData("redis-py", "start.py")]
    [InlineData("ioredis", "start.js")]
    [InlineData("go-redis", "start/start.go")]
    [InlineData("jedis", "src/main/java/Start.java")]
    [InlineData("stackexchange", "Start.cs")]
    public void A_page_begins_with_its_short_program(string library, string file)
    {
        var firstBlock = Repository.Read($"docs/clients/{library}.md").Split("```")[1];
        Assert.Equal(Repository.Read($"tests/EndToEnd/Clients/{library}/{file}"), firstBlock.Split('\n', 2)[1]);
    }
}
