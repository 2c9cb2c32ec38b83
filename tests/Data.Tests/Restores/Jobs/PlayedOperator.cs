using Slotwise.Data.Backups;
using Slotwise.Data.Servers;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.InPlace;

/// <summary>Starts the Job of a RedisRestore, and gives it the operator's very rules of each stage.</summary>
sealed class PlayedOperator(LocalCluster cluster, TestStore store) : IAsyncDisposable
{
    readonly string _run = $"{Guid.NewGuid():N}";
    readonly CancellationTokenSource _stop = new();
    RestorePreview? _preview;

    public RestoreSource Source { get; set; } = new(store.Store, store.Key) { Id = "latest" };

    public bool IsExact { get; init; } = true;

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    public Loader? Loader { get; init; }

    public DateTimeOffset? LostAt { get; init; }

    /// <summary>Whether the last server gets a stage only after the Job has asked it in vain.</summary>
    public bool HasLateServer { get; init; }

    public Task<ImportResult> Pod { get; private set; } = null!;

    public string? UndoBackup { get; private set; }

    public Task<ImportResult> StartPod()
    {
        var undo = new Backup(ListAsync, store.Store, "shop", TestStore.Owner) { IsPinned = true, BeforeRestore = "r" };
        var restore = new InPlaceRestore(ListAsync, Source, _run)
        {
            IsExact = IsExact,
            Undo = undo,
            Choice = Choice,
            Loader = Loader,
            LostAt = LostAt,
            Owner = TestStore.Owner,
        };
        Pod = Task.Run(() => restore.RunAsync(progress => progress.Phase, _stop.Token));
        return Pod;
    }

    public async Task<RestorePreview> CheckAsync()
    {
        await GrantAsync(RestoreStage.Checking);
        _ = StartPod();
        _preview = await HearAsync(signal => signal.Preview);
        return _preview;
    }

    public async Task BackUpAsync()
    {
        await GrantAsync(RestoreStage.BackingUp);
        UndoBackup = await HearAsync(signal => signal.UndoBackup);
    }

    public async Task<ImportResult> ApproveAsync()
    {
        if (IsExact)
        {
            await BackUpAsync();
        }

        await GrantAsync(RestoreStage.Writing);
        return await Pod;
    }

    public Task SetUserAsync(string name, string rules) => Task.WhenAll(
        cluster.Nodes.Select(node => node.Connection.ExecuteAsync(ServerCommands.AclSetUser(name, rules.Split(' ')))));

    /// <summary>The operator does this when the approval takes long.</summary>
    public Task DeleteUserAsync() => Task.WhenAll(
        cluster.Nodes.Select(node => node.Connection.ExecuteAsync(ServerCommands.AclDeleteUsers([RestoreGrant.User]))));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(Pod);
        _stop.Dispose();
    }

    async Task GrantAsync(RestoreStage stage)
    {
        var allowed = new RestoreGrant(_run, stage, _preview?.Source ?? "") { Kept = IsExact ? null : _preview?.Kept };
        var rules = InPlacePermissions.Reading + InPlacePermissions.ForStage(allowed, IsExact);
        var grant = ServerCommands.AclSetUser(RestoreGrant.User, $"reset on >secret {rules}".Split(' '));
        var last = cluster.Nodes[^1].Connection;
        await last.ExecuteAsync(new RedisCommand("CONFIG", "RESETSTAT"));
        await Task.WhenAll(cluster.Nodes.SkipLast(1).Select(node => node.Connection.ExecuteAsync(grant)));
        await LocalCluster.UntilAsync(async () => !HasLateServer || stage == RestoreStage.Checking || Pod.IsCompleted
            || (await last.ExecuteAsync(ServerCommands.Info("commandstats")))["cmdstat_acl|list"] is not null);
        await last.ExecuteAsync(grant);
    }

    async Task<IReadOnlyList<ServerAddress>> ListAsync(CancellationToken token) =>
        [.. (await cluster.ListAsync(token)).Select(one => one with { Login = new(RestoreGrant.User, "secret") })];

    async Task<T> HearAsync<T>(Func<RestoreSignal, T?> pick)
        where T : class
    {
        T? heard = null;
        await LocalCluster.UntilAsync(async () =>
        {
            await (Pod.IsCompleted ? Pod : Task.CompletedTask);
            var signals = await cluster.Masters.First().ExecuteAsync(RestoreSignal.Read);
            heard = signals.Where(signal => signal.Run == _run).Select(pick).LastOrDefault();
            return heard is not null;
        });
        return heard!;
    }
}
