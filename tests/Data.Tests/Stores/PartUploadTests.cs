using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using Slotwise.Data.Stores;
using static Slotwise.Data.Tests.HttpStandIn;

namespace Slotwise.Data.Tests.Buckets;

/// <summary>Several parts of a file are under way. The first goes alone, and shows how quick the store is.</summary>
public sealed class PartUploadTests
{
    const int Size = 1000;
    const int RealSize = 5 << 20;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("s3")]
    [InlineData("azure")]
    public void Parts_that_overtake_each_other_make_the_same_file(string scheme)
    {
        var content = new byte[(2 * RealSize) + 7];
        new Random(1).NextBytes(content);
        using var lastArrived = new ManualResetEventSlim();
        var parts = new ConcurrentDictionary<string, string>();
        using var server = new HttpStandIn();
        server.Answer = ask =>
        {
            var name = Regex.Match(ask.Target, "(?:partNumber|blockid)=([^&]+)").Groups[1].Value;
            if (ask.Body.Length == 7)
            {
                lastArrived.Set();
            }

            var isSecond = ask.Body.Length == RealSize && name is "2" or "AQAAAA==";
            parts[name] = ask.Body;
            return isSecond && !lastArrived.Wait(Patience) ? Error(403, "Alone") : Confirm(ask, name);
        };
        using var store = Open(scheme, server);

        store.Write("file", content.Length, file => file.Write(content), default);

        var named = Regex.Matches(server.Asked.Last().Body, "<(?:ETag|Latest)>(?:\"|&quot;)?([^<\"&]+)");
        var stored = string.Concat(named.Select(match => parts[match.Groups[1].Value]));
        Assert.True(content.AsSpan().SequenceEqual(Encoding.Latin1.GetBytes(stored)));
    }

    [Theory]
    [InlineData("s3", "DELETE")]
    [InlineData("azure", "PUT")]
    public void A_refused_part_leaves_no_file(string scheme, string lastMethod)
    {
        using var server = new HttpStandIn();
        server.Answer = ask => ask.Body.Length == 7 ? Error(403, "AccessDenied") : Confirm(ask, "a");
        using var store = Open(scheme, server);

        var error = Assert.Throws<TransferException>(
            () => store.Write("file", 0, file => file.Write(new byte[RealSize + 7]), default));

        Assert.Equal(Failure.StoreRefused, error.Reason);
        Assert.Equal(lastMethod, server.Asked.Last().Method);
        Assert.DoesNotContain(server.Asked, ask => ask.Is("POST", "uploadId") || ask.Is("PUT", "blocklist"));
    }

    [Theory]
    [InlineData("part", typeof(InvalidDataException))]
    [InlineData("writer", typeof(IOException))]
    [InlineData("cancellation", typeof(OperationCanceledException))]
    public void A_failure_ends_all_parts_and_frees_their_buffers(string cause, Type thrown)
    {
        var buffers = new PartBuffers(4 * Size);
        using var cancel = new CancellationTokenSource();
        using var waiting = new CountdownEvent(2);
        var stopped = 0;

        Assert.Throws(thrown, () => PartUpload.Run(buffers, Size, Write, Send, cancel.Token));

        Assert.Equal(2, stopped);
        buffers.Join();
        Assert.All(Enumerable.Range(0, 4), held => Assert.NotNull(buffers.TryTake(Size, held)));

        void Write(Stream file)
        {
            file.Write(new byte[3 * Size]);
            Assert.True(waiting.Wait(Patience));
            if (cause == "cancellation")
            {
                cancel.Cancel();
            }

            file.Write(cause == "writer" ? throw new IOException() : new byte[100 * Size]);
        }

        string Send(int index, ArraySegment<byte> part, CancellationToken token)
        {
            if (index is 1 or 2)
            {
                waiting.Signal();
                Interlocked.Add(ref stopped, token.WaitHandle.WaitOne(Patience) ? 1 : 0);
                token.ThrowIfCancellationRequested();
            }

            return index == 3 ? throw new InvalidDataException() : "";
        }
    }

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    public async Task Uploads_share_the_budget_and_each_has_a_buffer(int uploads)
    {
        const int Budget = 9;
        var buffers = new PartBuffers(Budget * Size);
        var used = new ConcurrentDictionary<byte[], bool>();
        using var together = new Barrier(uploads);
        using var sending = new Barrier(uploads);

        await Workers.RunAsync([.. Enumerable.Range(1, uploads)], uploads, Upload, default);

        Assert.InRange(used.Count, uploads, Math.Max(uploads, Budget + uploads - 1));

        bool Upload(int seed, CancellationToken token)
        {
            var content = new byte[(30 * Size) + seed];
            new Random(seed).NextBytes(content);
            var parts = PartUpload.Run(buffers, Size, Write, Send, token);
            Assert.Equal(Convert.ToHexString(content), string.Concat(parts));
            return true;

            void Write(Stream file)
            {
                Assert.True(together.SignalAndWait(Patience, token));
                file.Write(content);
            }
        }

        string Send(int index, ArraySegment<byte> part, CancellationToken token)
        {
            used[part.Array!] = true;

            // Otherwise an upload that starts late could reuse the buffer of one that has finished.
            Assert.True(index > 0 || sending.SignalAndWait(Patience, token));
            token.WaitHandle.WaitOne(index % 5);
            return Convert.ToHexString(part);
        }
    }

    [Fact]
    public void An_upload_gets_no_more_than_its_share_and_the_budget_has_left()
    {
        var buffers = new PartBuffers(6 * Size);
        buffers.Join();
        buffers.Join();
        Assert.Equal(3, TakeAll());

        buffers.Join();
        Assert.Equal([2, 1, 1], [TakeAll(), TakeAll(), TakeAll()]);

        int TakeAll() => Enumerable.Range(0, 9).TakeWhile(held => buffers.TryTake(Size, held) is not null).Count();
    }

    [Fact(Explicit = true)]
    public void A_slow_link_carries_one_part_at_a_time()
    {
        var underWay = 0;

        var most = PartUpload.Run(new(9 * Size), Size, file => file.Write(new byte[3 * Size]), Send, default);

        Assert.Equal(["1", "1", "1"], most);

        string Send(int index, ArraySegment<byte> part, CancellationToken token)
        {
            var count = Interlocked.Increment(ref underWay);
            token.WaitHandle.WaitOne(TimeSpan.FromSeconds(index < 2 ? 3 : 0));
            Interlocked.Decrement(ref underWay);
            return $"{count}";
        }
    }

    static string Confirm(HttpAsk ask, string name) => ask.Target.Contains("comp=")
        ? Reply(201)
        : Reply(200, "<Result><UploadId>1</UploadId></Result>", $"ETag: \"{name}\"\r\n");

    static IStore Open(string scheme, HttpStandIn server)
    {
        var variables = new Dictionary<string, string>
        {
            ["AWS_ENDPOINT_URL"] = server.Url,
            ["AWS_ACCESS_KEY_ID"] = "tester",
            ["AWS_SECRET_ACCESS_KEY"] = StoreServer.Secret,
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["AZURE_STORAGE_CONNECTION_STRING"] =
                $"AccountName=tester;AccountKey={StoreServer.Secret};BlobEndpoint={server.Url}/tester",
        };
        return new StoreAddress($"{scheme}://backups/shop") { Environment = variables.GetValueOrDefault }.Open();
    }
}
