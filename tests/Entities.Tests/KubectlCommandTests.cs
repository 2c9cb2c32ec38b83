using System.Text.RegularExpressions;

namespace Slotwise.Entities.Tests;

/// <summary>Other operators have kinds with our names, and without a group kubectl may choose theirs.</summary>
public sealed partial class KubectlCommandTests
{
    static readonly string[] Folders = ["docs", "src", "charts", "config", "samples"];

    [Fact]
    public void Every_command_names_the_group_of_our_kinds_or_the_short_name_rdc()
    {
        var files =
            from folder in Folders
            from path in Directory.GetFiles(Path.Combine(Repository.Root, folder), "*", SearchOption.AllDirectories)
            let file = Path.GetRelativePath(Repository.Root, path)
            where !file.Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj")
            select file;
        var bare =
            from file in files.Append("README.md").Append("build/demo.sh")
            from command in FindBare(Repository.Read(file))
            select $"{file}: {command}";
        Assert.Empty(bare);
    }

    [Theory]
    [InlineData("kubectl delete rediscluster orders", true)]
    [InlineData("kubectl delete RedisCluster orders", true)]
    [InlineData("kubectl get rdc", false)]
    [InlineData("kubectl -n shop get pods,redisbackups", true)]
    [InlineData("kubectl explain rediscluster.spec", true)]
    [InlineData("kubectl wait --timeout=5m \\\n    redisrestore/undo", true)]
    [InlineData("\"kubectl delete \"\n    + $\"redisrestore {name}\"", true)]
    [InlineData("kubectl wait rediscluster.redis.slotwise.dev/a rediscluster/b", true)]
    [InlineData("kubectl get redisclusters.redis.slotwise.dev,pods", false)]
    [InlineData("kubectl apply -f rediscluster.yaml", false)]
    [InlineData("`kubectl delete` deletes every rediscluster", false)]
    [InlineData("kubectl get pods; slotwise backup list rediscluster/orders", false)]
    public void A_kind_without_its_group_is_found(string text, bool isBare) =>
        Assert.Equal(isBare, FindBare(text).Any());

    static IEnumerable<string> FindBare(string text) =>
        BareKind().Matches(Continuation().Replace(text, "")).Select(match => match.Value);

    /// <summary>Of a line in a shell, or of a string in C#.</summary>
    [GeneratedRegex(@"\\\n|""\s+\+ \$?""")]
    private static partial Regex Continuation();

    /// <summary>With capitals, a kind counts only right after the verb. Further on, it is part of a sentence.</summary>
    [GeneratedRegex(
        @"kubectl(( [a-z]+ Redis(Cluster|Backup|Restore)s?)"
        + @"|((?!slotwise )[^`\n;|])*?[ ,""'](redis(cluster|backup|restore)s?|rd[br]))"
        + @"(?![\w-]|\.(?!spec|status)[\w{])")]
    private static partial Regex BareKind();
}
