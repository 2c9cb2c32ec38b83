namespace Slotwise.Data.Tests.InPlace;

/// <summary>A restore that resumes counts the keys of all its attempts as restored, and no others.</summary>
public sealed class ResumedCountTests : InPlaceTest
{
    [Theory]
    [InlineData(true, Failure.StoreUnavailable)]
    [InlineData(false, Failure.StoreUnavailable)]
    [InlineData(true, Failure.StoreRefused)]
    [InlineData(false, Failure.StoreRefused)]
    public async Task Missing_has_the_counts_of_its_check_after_a_retry_or_in_a_new_pod(bool hasKey, Failure failure)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, hasKey ? "SET {a}3 own" : "SET other own");
        await using var restore =
            new PlayedOperator(cluster, Store) { IsExact = false, Source = FailOnce(cluster, failure) };
        var preview = await restore.CheckAsync();

        var result = await ResumeAsync(restore.ApproveAsync(), restore.StartPod, failure);

        Assert.Equal(hasKey ? (2, 1) : (3, 0), (result.Written, result.Kept));
        Assert.Equal((preview.Added, preview.Kept), (result.Written, result.Kept));
        Assert.Equal(1 + result.Written, await cluster.CountAsync());
        Assert.Contains("has resumed", Assert.Single(result.Warnings));
    }

    [Fact]
    public async Task Missing_that_is_not_interrupted_counts_what_clients_did_after_its_check()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await using var restore = new PlayedOperator(cluster, Store) { IsExact = false, Source = TwoFiles() };
        Assert.Equal(0, (await restore.CheckAsync()).Kept);
        await RunAsync(cluster, "SET {a}3 own");

        var result = await restore.ApproveAsync();

        Assert.Equal((2, 1), (result.Written, result.Kept));
        Assert.Empty(result.Warnings);
    }

    [Theory]
    [InlineData(Failure.StoreUnavailable)]
    [InlineData(Failure.StoreRefused)]
    public async Task A_new_cluster_had_no_key(Failure failure)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var source = FailOnce(cluster, failure);

        var result = await ResumeAsync(StartPod(), StartPod, failure);

        Assert.Equal((3, 0), (result.Written, result.Kept));

        async Task<ImportResult> StartPod() =>
            (await new Restore(new Import(cluster.ListAsync), source).RunAsync(default))!;
    }

    [Fact]
    public async Task An_import_that_starts_over_counts_only_the_cluster_s_own_keys_as_kept()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await RunAsync(cluster, "SET {a}3 own", "SET other own");
        var source = FailOnce(cluster, Failure.StoreUnavailable);
        RdbFile[] files = [.. source.Files.Select(name => RdbFile.Find(source.Store, name, null, default))];

        var result = await new Import(cluster.ListAsync).RunAsync(files, default);

        Assert.Equal((2, 1), (result.Written, result.Kept));
        Assert.Contains("has resumed", Assert.Single(result.Warnings));
    }

    /// <summary>A pod retries while the store is unavailable. After a refusal it exits, and another starts.</summary>
    static async Task<ImportResult> ResumeAsync(Task<ImportResult> pod, Func<Task<ImportResult>> start, Failure failure)
    {
        if (failure == Failure.StoreUnavailable)
        {
            return await pod;
        }

        await TestStore.FailsAsync(failure, "broken", pod);
        return await start();
    }

    static byte[] Key(char number) => [0, 4, .. "{a}"u8, (byte)number, 1, (byte)'v'];

    /// <summary>The files share a slot, so the first is written before the second is read.</summary>
    RestoreSource TwoFiles() => new(Store.Store, Key: null)
    {
        Files =
        [
            Store.Add(TestStore.Rdb(Key('1'))).Stored.Name,
            Store.Add(TestStore.Rdb([.. Key('2'), .. Key('3')])).Stored.Name,
        ],
    };

    RestoreSource FailOnce(LocalCluster cluster, Failure failure)
    {
        var hasFailed = false;
        return TwoFiles() with { Store = new WatchedStore(Store.Store, _ => FailAfterFirstFile()) };

        void FailAfterFirstFile()
        {
            if (!hasFailed && $"{cluster.RunAsync("EXISTS", "{a}1", "{a}2").GetAwaiter().GetResult()}" != "0")
            {
                hasFailed = true;
                throw new TransferException(failure, "broken");
            }
        }
    }
}
