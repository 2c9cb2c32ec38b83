using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Choosing;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Backups;

/// <summary>Opens the store that a command names: a directory, a URL, a RedisCluster or a RedisBackup.</summary>
sealed class BackupSource(ParseResult result, TransferOptions options, LiveOptions where) : IAsyncDisposable
{
    (LiveApi Api, string Namespace)? _kubernetes;
    KubernetesApi? _writer;
    StoreRelayPod? _pod;
    IStore? _store;

    public IStore Store => _store!;

    /// <summary>
    /// The backup store of the RedisCluster or RedisBackup that the user named, or null if the user gave a directory or
    /// a URL.
    /// </summary>
    public NamedStore? Named { get; private set; }

    /// <summary>The API client. The kubeconfig is loaded on first use.</summary>
    public LiveApi Api => (_kubernetes ??= Locate()).Api;

    public string Namespace => (_kubernetes ??= Locate()).Namespace;

    public KubernetesApi Writer => _writer ??= Api.OpenForWriting();

    public static bool IsUrl(string text) => text.Contains("://", StringComparison.Ordinal);

    /// <summary>
    /// Finds the backup store of the RedisCluster or RedisBackup with this name. Returns null if the text is a URL or
    /// an existing directory, which takes precedence over a resource.
    /// </summary>
    public async Task<NamedStore?> FindNamedAsync(string text, CancellationToken token) =>
        text.Length == 0 || IsUrl(text) || Directory.Exists(text) ? null : await FindResourceAsync(text, token);

    public async Task OpenAsync(string text, CancellationToken token)
    {
        Named = await FindNamedAsync(text, token);
        if (Named is null)
        {
            _store = options.Open(result, text);
            return;
        }

        _pod = new StoreRelayPod(Writer, Named);
        _store = await _pod.OpenAsync(token);
    }

    /// <summary>
    /// Returns the backup ID from the command line, or else that of the RedisBackup that the user named. Throws if the
    /// two differ.
    /// </summary>
    public string? ChooseId(string? given) => Named?.Id is { } own && (given ?? own) != own
        ? throw new UserErrorException($"ID {given}: the RedisBackup is {own}: leave ID out, or name its cluster")
        : given?.TrimEnd('/') ?? Named?.Id;

    public Manifest FindBackup(string? given, CancellationToken token)
    {
        var id = ChooseId(given) ?? Named?.RestoredId ?? BackupCatalogue.Latest;
        if (id != BackupCatalogue.Latest)
        {
            return new BackupCatalogue(Store, token).Find(id);
        }

        LatestRequest request =
            new() { Cluster = Named?.Owner, Namespace = Named?.OwnerNamespace, AcceptsEmpty = true };
        var latest = new RestoreFinder(Store, token).FindLatest(request);
        foreach (var warning in latest.Skipped.Describe(request.SecondsRemedy))
        {
            Console.Error.WriteLine($"Warning: {warning}.");
        }

        return latest.Backup!;
    }

    /// <summary>Returns the key to decrypt a backup: from the command line, or else from its store's Secret.</summary>
    public async Task<EncryptionKey?> FindKeyAsync(Manifest backup, CancellationToken token)
    {
        var given = options.FindKey(result);
        if (given is not null || !backup.Encrypted || Named?.Store.EncryptionSecret is not { } source)
        {
            return given;
        }

        var secret = await Api.FindAsync<V1Secret>(new(Namespace, source.Name), token);
        return new EncryptionKey(secret?.Data?.GetValueOrDefault(source.Key) ?? throw new UserErrorException(
            $"store.encryptionSecret: there is no key {source.Key} in a Secret {source.Name}: add it, or give "
            + "--encryption-key-file"));
    }

    public async ValueTask DisposeAsync()
    {
        _store?.Dispose();
        if (_pod is not null)
        {
            await _pod.DisposeAsync();
        }

        _writer?.Dispose();
        _kubernetes?.Api.Dispose();
    }

    static bool IsName(string text) => text is [not ('.' or '-'), ..]
        && text.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '.');

    (LiveApi, string) Locate()
    {
        var (configuration, any) = where.Locate(result, name: "*");
        return (new LiveApi(configuration), any.Namespace);
    }

    async Task<NamedStore> FindResourceAsync(string text, CancellationToken token)
    {
        var parts = text.Split('/');
        var kind = parts is [NamedStore.OfCluster or NamedStore.OfBackup, _] ? parts[0] : null;
        var name = kind is null ? text : parts[1];
        var missing = $"there is no directory {text}";
        if (!IsName(name))
        {
            throw new UserErrorException($"{missing}: check the path and its permissions");
        }

        try
        {
            return await NamedStore.FindAsync(Api, kind, new(Namespace, name), token) ?? throw new UserErrorException(
                $"{missing}, and no {kind ?? "RedisCluster or RedisBackup"} {name} in namespace {Namespace}: correct "
                + "the name, or give --namespace");
        }
        catch (Exception error) when (error
            is KubernetesConfigurationException or KubernetesUnreachableException or KubernetesApiException)
        {
            throw new UserErrorException(
                $"{missing}, and Kubernetes cannot be asked for that name: {ErrorText.TryDescribe(error)}", error);
        }
    }
}
