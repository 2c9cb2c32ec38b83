using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Cache;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Tests.Fakes;
using Slotwise.Testing;

namespace Slotwise.Kubernetes.Tests.Client;

/// <summary>These tests run alone, because one of them measures the heap of the whole process.</summary>
[Collection(nameof(ListTests))]
[CollectionDefinition(nameof(ListTests), DisableParallelization = true)]
public sealed class ListTests
{
    static readonly CancellationToken None = CancellationToken.None;

    /// <summary>100 MB of JSON, of which a twentieth is needed. The chart gives the operator 256 MiB.</summary>
    [Fact]
    public async Task Five_thousand_hosts_are_listed_in_little_memory()
    {
        await using var server = await ApiServer.StartAsync();
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var most = 0L;
        server.Answer = context => context.Request.Query.ContainsKey("watch")
            ? Task.Delay(Timeout.Infinite, context.RequestAborted)
            : HostList.WriteAsync(context, 5000, beforeEach: i => most = i % 1000 == 999 ? Math.Max(most, GC.GetTotalMemory(forceFullCollection: true) - before) : most);
        using var client = server.CreateClient();
        var options = new InformerOptions<V1Node> { Transform = node => new V1Node { Metadata = new V1ObjectMeta { Name = node.Metadata.Name }, Status = new V1NodeStatus { Conditions = node.Status!.Conditions } } };
        var informer = new Informer<V1Node>(client, options, TimeProvider.System, new Random(1), NullLogger.Instance);
        using var stop = new CancellationTokenSource();
        var run = informer.RunAsync(stop.Token);

        await informer.WaitForSyncAsync(None).WaitAsync(TimeSpan.FromMinutes(1));
        stop.Cancel();
        await run;

        Assert.Equal(5000, informer.List().Count);
        Assert.Equal("Ready", informer.Get(new NamespacedName("", "host-4999"))!.Status!.Conditions![4].Type);
        Assert.InRange(most / 1024 / 1024, 0, 32);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(100_000)]
    public async Task A_list_may_be_cut_anywhere(int pieceSize)
    {
        await using var server = await ApiServer.StartAsync();
        var large = new string('x', pieceSize == 1 ? 10 : 200_000);
        var text = Encoding.UTF8.GetBytes("""{"kind":"ConfigMapList","items":[ITEMS],"other":{"items":[1,{"a":[]}]},"metadata":{"resourceVersion":"9","continue":"next"}}"""
            .Replace("ITEMS", $"{Answers.ConfigMap("a", "1", "grün")},{Answers.ConfigMap("b", "2", large)}", StringComparison.Ordinal));
        server.Answer = async context =>
        {
            for (var i = 0; i < text.Length; i += pieceSize)
            {
                await context.Response.Body.WriteAsync(text.AsMemory(i, Math.Min(pieceSize, text.Length - i)));
                await context.Response.Body.FlushAsync();
            }
        };
        using var client = server.CreateClient();

        var list = await client.ListAsync<V1ConfigMap>("shop", new ListOptions(), None);

        Assert.Equal(["grün", large], list.Items.Select(map => map.Data!["value"]));
        Assert.Equal(("9", "next"), (list.ResourceVersion, list.Continue));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("{")]
    [InlineData("""{"items":{}}""")]
    [InlineData("""{"items":[null]}""")]
    [InlineData("""{"items":[{"metadata":{"name":"a"}},{"meta""")]
    [InlineData("""{"items":[{"metadata":{"name":"a"}}]""")]
    public async Task What_is_no_whole_list_is_an_error_that_names_the_request(string text)
    {
        await using var server = await ApiServer.StartAsync();
        server.Answer = context => context.JsonAsync(text);
        using var client = server.CreateClient();

        var refusal = await Assert.ThrowsAsync<KubernetesApiException>(() => client.ListAsync<V1ConfigMap>("shop", new ListOptions { Limit = null }, None));

        Assert.StartsWith("GET /api/v1/namespaces/shop/configmaps: the answer cannot be read: ", refusal.Message);
    }

    [Fact]
    public async Task A_long_list_may_take_its_time_but_not_stall()
    {
        var time = new FakeTimeProvider();
        await using var server = await ApiServer.StartAsync();
        var kept = 0;
        using var seen = new SemaphoreSlim(0);
        using var next = new SemaphoreSlim(0);
        server.Answer = async context =>
        {
            await context.SendAsync("""{"items":[""");
            while (!context.RequestAborted.IsCancellationRequested)
            {
                await context.SendAsync(Answers.ConfigMap("a", "1") + ",");
                await next.WaitAsync(context.RequestAborted);
            }
        };
        using var client = new KubernetesApi(server.Configuration, time);
        var list = client.ListAsync<V1ConfigMap>(
            "shop",
            new ListOptions(),
            map =>
            {
                kept++;
                seen.Release();
                return map;
            },
            None);

        for (var i = 0; i < 5; i++)
        {
            Assert.True(await seen.WaitAsync(TimeSpan.FromSeconds(30)));
            time.Advance(TimeSpan.FromSeconds(29));
            Assert.False(list.IsCompleted);
            next.Release();
        }

        Assert.True(await seen.WaitAsync(TimeSpan.FromSeconds(30)));
        time.Advance(TimeSpan.FromSeconds(31));
        var exception = await Assert.ThrowsAsync<KubernetesUnreachableException>(() => list.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Contains("no answer in time", exception.Message);
        Assert.Equal(6, kept);
    }
}
