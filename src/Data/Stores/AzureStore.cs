using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;

namespace Slotwise.Data.Stores;

/// <summary>A container of Azure Blob Storage. Azure itself drops the blocks of unfinished uploads.</summary>
sealed class AzureStore(StoreAddress address, string container, string prefix) : IStore
{
    readonly BlobContainerClient _client = Connect(address, container);

    readonly RemoteCalls _calls = new(
        address.Place, error => error is RequestFailedException known ? (known.Status, known.ErrorCode) : null);

    public string Place => address.Place;

    public IEnumerable<StoredFile> List(string start, CancellationToken token)
    {
        string? next = null;
        do
        {
            var page = _calls.Call("list", ReadPageAsync, token);
            next = page.ContinuationToken;
            foreach (var blob in page.Values)
            {
                yield return new StoredFile(blob.Name[prefix.Length..], blob.Properties.ContentLength ?? 0);
            }
        }
        while (!string.IsNullOrEmpty(next));

        async Task<Page<BlobItem>> ReadPageAsync(CancellationToken limit) => await _client
            .GetBlobsAsync(BlobTraits.None, BlobStates.None, prefix + start, limit)
            .AsPages(next, 1000).FirstAsync(limit);
    }

    public long SizeOf(string name, CancellationToken token) =>
        _calls.Call($"find {name} in", limit => Blob(name).GetPropertiesAsync(null, limit), token).Value.ContentLength;

    public Stream Read(StoredFile file, CancellationToken token)
    {
        return new ChunkReader(_calls.Read(file, OpenAsync, token));

        async Task<Stream> OpenAsync(long at, int length, CancellationToken limit) =>
            (await Blob(file.Name).DownloadStreamingAsync(new() { Range = new(at, length) }, limit)).Value.Content;
    }

    public void Write(string name, long largestSize, Action<Stream> write, CancellationToken token)
    {
        var (blob, what, ids) = (Blob(name), $"write {name} to", new List<string>());
        using var blocks = new ChunkWriter(RemoteCalls.PartSize(largestSize), block =>
        {
            if (block.Count > 0)
            {
                var content = new MemoryStream(block.Array!, 0, block.Count);
                ids.Add(Convert.ToBase64String(BitConverter.GetBytes(ids.Count)));
                _calls.Call(what, limit => blob.StageBlockAsync(ids[^1], content, options: null, limit), token);
            }
        });
        write(blocks);
        blocks.EndChunk();
        _calls.Call(what, limit => blob.CommitBlockListAsync(ids, new CommitBlockListOptions(), limit), token);
    }

    public void Delete(string name, CancellationToken token) =>
        _calls.Call($"delete {name} in", limit => Blob(name).DeleteIfExistsAsync(cancellationToken: limit), token);

    public void Dispose()
    {
    }

    BlockBlobClient Blob(string name) => _client.GetBlockBlobClient(prefix + name);

    static BlobContainerClient Connect(StoreAddress address, string container)
    {
        // The library's newest version of the API reaches some regions and emulators only months later.
        var options =
            new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03) { Retry = { MaxRetries = 2 } };
        try
        {
            return new BlobContainerClient(address.Find("AZURE_STORAGE_CONNECTION_STRING"), container, options);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new TransferException(
                Failure.StoreRefused,
                $"AZURE_STORAGE_CONNECTION_STRING is missing or malformed, for {address.Place}: give the storage "
                + "account's connection string (azure.credentialsSecret)");
        }
    }
}
