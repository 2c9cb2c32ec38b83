using System.Net;
using System.Text;
using Slotwise.Testing;

namespace Slotwise.Data.Tests;

/// <summary>Real stores. <c>make suite NAME=backups</c> also runs the large ones, and the wait for a silent one.</summary>
public sealed class StoreTests
{
    [Theory]
    [InlineData("seaweedfs", Explicit = true)]
    [InlineData("minio", Explicit = true)]
    [InlineData("rclone")]
    [InlineData("azurite", Explicit = true)]
    public async Task A_store_keeps_backups_and_its_refusals_are_explained(string kind)
    {
        using var server = new StoreServer(kind);
        await server.StartAsync();
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        using var store = new TestStore { Store = server.Open() };
        await store.BackUpAsync(cluster);

        // Several parts, and half a backup from a killed Job.
        await cluster.FillAsync(200_000);
        var half = new BackupId(TestStore.Owner, DateTimeOffset.UnixEpoch, IsPinned: false);
        store.Store.Write($"{half}/shard-0.rdb.zst", 1, file => file.WriteByte(1), default);
        Assert.Throws<IOException>(
            () => store.Store.Write($"{half}/shard-1.rdb.zst", 1, _ => throw new IOException(), default));
        var (backup, digest) = (store.NewBackup(cluster), await cluster.RunOnAsync(0, "DEBUG", "DIGEST"));
        await backup.RunAsync(default);
        store.Keep(1);
        await cluster.FlushAsync();
        await store.RestoreAsync(cluster);

        Assert.Equal(digest, await cluster.RunOnAsync(0, "DEBUG", "DIGEST"));
        Assert.Equal("", string.Concat(backup.Warnings));
        Assert.Equal(2, store.Store.List("", default).Count());
        store.Store.AbortUploads("", name => throw new InvalidOperationException($"{name} is left over"), default);

        store.Store.Put("_history/small", new("a key"u8.ToArray(), 2, 3), default);
        using var small = new StreamReader(store.Store.Read(store.Store.List("_history/", default).Single(), default));
        Assert.Equal("key", await small.ReadToEndAsync());

        store.Store = server.Open("missing");
        await TestStore.FailsAsync(Failure.StoreRefused, "create the bucket", store.BackUpAsync(cluster));
        foreach (var name in server.Variables.Keys)
        {
            server.Variables[name] = server.Variables[name].Replace(StoreServer.Secret, "d3Jvbmc=");
        }

        store.Store = server.Open();
        await TestStore.FailsAsync(Failure.StoreRefused, "credentials", store.BackUpAsync(cluster));
    }

    [Fact]
    public async Task A_backup_outlasts_a_killed_store_and_trusts_no_unknown_root()
    {
        using var server = new StoreServer("rclone");
        await server.StartAsync();
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 0, "--rdb-key-save-delay", "300");
        await cluster.FillAsync(10_000);
        using var store = new TestStore { Store = server.Open() };
        var backup = store.NewBackup(cluster);
        var making = Task.Run(() => backup.RunAsync(default));
        await LocalCluster.UntilAsync(() => Task.FromResult(backup.Progress.Bytes > 0));

        server.Kill();
        await server.StartAsync();

        Assert.Equal([(await making).Id], store.Ids);
        server.Variables.Remove("AWS_CA_BUNDLE");
        store.Store = server.Open();
        await TestStore.FailsAsync(Failure.StoreRefused, "certificate", store.BackUpAsync(cluster));
    }

    [Theory]
    [InlineData(true, "(507 StorageFull): check the store's health and its free space")]
    [InlineData(false, "no answer within 50 s", Explicit = true)]
    public void A_full_or_slow_bucket_is_named_without_a_credential(bool answers, string words)
    {
        using var server = new StoreServer("seaweedfs");
        using var standIn = new HttpListener { Prefixes = { $"{server.Endpoint}/" } };
        standIn.Start();
        _ = Task.Run(async () =>
        {
            while (answers && await standIn.GetContextAsync() is var asked)
            {
                var text = $"<Error><Code>StorageFull</Code><Message>{StoreServer.Secret}</Message></Error>";
                asked.Response.StatusCode = 507;
                asked.Response.Close(Encoding.UTF8.GetBytes(text), willBlock: true);
            }
        });

        var error = Assert.Throws<TransferException>(() => server.Open().Write("file", 1, _ => { }, default));

        Assert.Contains(words, error.Message);
        Assert.DoesNotContain(StoreServer.Secret, error.ToString());
    }

    [Fact]
    public async Task A_pod_exchanges_its_token_for_keys()
    {
        using var server = new StoreServer("rclone");
        using var folder = new TestStore();
        using var sts = new HttpListener { Prefixes = { $"http://127.0.0.1:{FreePort.Find()}/" } };
        await server.StartAsync();
        sts.Start();
        server.Variables.Remove("AWS_ACCESS_KEY_ID");
        Assert.Contains("no credentials", Assert.Throws<TransferException>(() => server.Open()).Message);
        (server.Variables["AWS_ENDPOINT_URL_STS"], server.Variables["AWS_ROLE_ARN"]) = (sts.Prefixes.Single(), "role");
        File.WriteAllText(server.Variables["AWS_WEB_IDENTITY_TOKEN_FILE"] = $"{folder.Root}/token", "of-the-pod");

        var reading = Task.Run(() => server.Open(prefix: "").SizeOf("ready", default));
        var asked = await sts.GetContextAsync().WaitAsync(TimeSpan.FromMinutes(1));
        Assert.Contains("of-the-pod", await new StreamReader(asked.Request.InputStream).ReadToEndAsync());
        var answer = $"""
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
            <AccessKeyId>tester</AccessKeyId><SecretAccessKey>{StoreServer.Secret}</SecretAccessKey>
            <SessionToken>session</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """;
        asked.Response.Close(Encoding.UTF8.GetBytes(answer), willBlock: true);

        Assert.Equal(1, await reading);
    }
}
