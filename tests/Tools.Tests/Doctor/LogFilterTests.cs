using Slotwise.Kubernetes.Models;
using Slotwise.Tools.Doctor;

namespace Slotwise.Tools.Tests.Doctor;

[Trait("Needs", "Linux")]
public sealed class LogFilterTests
{
    const string Prefix = "1:M 26 Dec 2026 06:00:00.000 # ";

    [Theory]
    [InlineData(Prefix + "Can't persist AOF for fsync error")]
    [InlineData("gate: waiting for orders-0-1")]
    [InlineData("=== REDIS BUG REPORT START: Cut & paste starting from here ===")]
    [InlineData("redis-server *:6379 [cluster](debugCommand+0x4d5)[0x55d0c8a2b1f5]")]
    [InlineData("pid=1 role=primary timestamp=\"26 Dec 2026 06:00:00.000\" level=notice message=\"Ready to accept connections")]
    public void A_server_line_without_data_stays(string line) => Assert.Equal($"{line}\n", LogFilter.OfServer($"{line}\n"));

    [Theory]
    [InlineData(Prefix + "key 'private' found in DB containing the following object:")]
    [InlineData(Prefix + "Latest backlog is: '\"*3\\r\\n$3\\r\\nset\\r\\nprivate\"'")]
    [InlineData(Prefix + "Duplicated key \"private\" in RDB file")]
    [InlineData(Prefix + "argv[1]: private")]
    [InlineData(Prefix + "(00007ffd4c8a3b0f) -> private")]
    [InlineData(Prefix + "value 'of several\nlines, one private\n'")]
    [InlineData("argv[1]: '\"private\"'")]
    [InlineData(">>> 'masterauth private'")]
    public void Keys_values_and_passwords_go(string log) => Assert.DoesNotContain("private", LogFilter.OfServer(log));

    [Fact]
    public void The_operators_lines_about_other_clusters_go()
    {
        string[] ours = ["06:00:00.000 information leading", "06:00:00.000 warning     shop/orders: a", """{"message":"b","name":"orders","namespace":"shop"}"""];
        string[] others = ["06:00:00.000 information bank/orders: c", """{"message":"d","name":"carts","namespace":"shop"}"""];

        var kept = LogFilter.OfOperator(string.Join('\n', others.Concat(ours)), new NamespacedName("shop", "orders"));

        Assert.Equal(ours, kept.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
