using System.Text;
using Slotwise.Redis;
using Slotwise.Tools.Cli;
using Slotwise.Tools.Top;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Tests.Traffic;

[Trait("Needs", "Linux")]
public sealed class TerminalTextTests
{
    [Fact]
    public void A_printed_name_is_plain_text_and_gives_its_key_back()
    {
        foreach (var random in Enumerable.Range(0, 200).Select(seed => new Random(seed)))
        {
            var key = new byte[random.Next(100)];
            random.NextBytes(key);

            Assert.Matches("^[!#-&(-~]*$", KeyName.Of(key));
            Assert.Equal(key, KeyName.ToBytes(KeyName.Of(key)));
        }
    }

    [Fact]
    public void A_status_gets_no_name_of_a_key()
    {
        var names = KeyText.FormatNames([KeyText.Quote("a\") (b"u8, 10), KeyText.Quote("\n"u8, 10)], isAll: false);

        Assert.Equal("9 keys (named in a log) differ (ERR)", KeyText.Redact($"9 keys {names} differ (ERR)", "a log"));
    }

    [Theory]
    [InlineData("(NOPERM no permissions to access the 'private' key): see that server's log")]
    [InlineData("(ERR unknown command 'X', with args beginning with: 'private' 'private' ): see that server's log")]
    [InlineData("RDB has duplicated key 'it's private' in DB 0: see that server's log")]
    public void Nor_does_a_status_get_what_a_server_quotes(string message)
    {
        Assert.DoesNotContain("private", KeyText.Redact(message));
        Assert.EndsWith("see that server's log", KeyText.Redact(message));
    }
    [Theory]
    [InlineData(true, "pod: é\\x1b\npod: b\npod: (nil)\npod:   7\n")]
    [InlineData(false, "pod: é\e\npod: b\npod: \npod: 7\n")]
    public void Only_a_terminal_gets_a_reply_escaped(bool isTerminal, string expected)
    {
        using var output = new MemoryStream();
        var reply = RespValue.Array(RespValue.Text("é\e\nb"), RespValue.Null, RespValue.Array(RespValue.Integer(7)));

        ReplyText.Write(output, reply, "pod: ", isTerminal);

        Assert.Equal(expected, Encoding.UTF8.GetString(output.ToArray()));
    }

    [Fact]
    public void A_hundred_shards_with_long_names_fit_a_terminal_and_the_busiest_stays()
    {
        var name = new string('n', 60);
        var shards = Enumerable.Range(0, 100).Select(shard => new ShardLoad(
            shard, $"{name}-{shard}-0", 1e6, shard == 57 ? 1 : 0.1, 1000L << 20, 1L << 30, 1, 1e5, 1000L << 20));
        var report = new TopReport(
            "shop/orders",
            [.. shards],
            [new(name, 1e7, 10, 5)],
            [new(name, name, "SLOT-STATS") { Share = 1 }],
            [.. Enumerable.Repeat(new SlowCalls(name, "HGETALL", name, name, 128, 12_345, 99), 20)],
            [new(name, [name], 100_000, 100_000, 1e7, 1000L << 20)],
            []);

        var lines = TopText.Write(report, 80, 24).TrimEnd().Split('\n');

        Assert.InRange(lines.Length, 20, 23);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
        Assert.Contains(lines, line => line.Contains("-57-0"));
    }

    [Theory]
    [InlineData("--master -- FLUSHALL", "--master: is no option")]
    [InlineData("--masters --all -- PING", "exclude each other")]
    [InlineData("--masters", "a prompt talks to one server")]
    [InlineData("-- subscribe news", "type it at the prompt")]
    public async Task A_wrong_command_line_reaches_nobody(string arguments, string words)
    {
        await using var api = await ApiServer.StartAsync();

        var result = await SlotwiseProcess.RunAsync(
            ["cli", "orders", "--kubeconfig", api.Kubeconfig, .. arguments.Split(' ')]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(words, result.Errors);
    }
}
