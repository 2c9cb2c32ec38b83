using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using Microsoft.Identity.Client;

namespace Slotwise.Data.Stores;

/// <summary>A container of Azure Blob Storage. Azure itself drops the blocks of unfinished uploads.</summary>
sealed class AzureStore : IRangeStore
{
    readonly string _prefix;
    readonly BlobContainerClient _client;
    readonly RemoteCalls _calls;

    public AzureStore(StoreAddress address, string container, string prefix)
    {
        Location = address.Location;
        _prefix = prefix;
        (_client, var login) = AzureClients.Create(address, container);
        _calls = new RemoteCalls(Location, Describe) { Login = login };
    }

    public string Location { get; }

    public bool ListsByName => true;

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token)
    {
        string? next = null;
        do
        {
            var page = _calls.Call("list", ReadPageAsync, token);
            next = page.ContinuationToken;
            foreach (var blob in page.Values)
            {
                yield return new StoredFile(blob.Name[_prefix.Length..], blob.Properties.ContentLength ?? 0);
            }
        }
        while (!string.IsNullOrEmpty(next));

        async Task<Page<BlobItem>> ReadPageAsync(CancellationToken limit) => await _client
            .GetBlobsAsync(BlobTraits.None, BlobStates.None, _prefix + prefix, limit)
            .AsPages(next, 1000).FirstAsync(limit);
    }

    public long SizeOf(string name, CancellationToken token) =>
        _calls.Call($"find {name} in", limit => Blob(name).GetPropertiesAsync(null, limit), token).Value.ContentLength;

    public Stream Read(StoredFile file, CancellationToken token) =>
        new ChunkReader(RemoteCalls.Read(this, file, token));

    public void ReadRange(string name, long at, Memory<byte> range, CancellationToken token)
    {
        _calls.ReadRange(name, range, OpenAsync, token);

        async Task<Stream> OpenAsync(CancellationToken limit) =>
            (await Blob(name).DownloadStreamingAsync(new() { Range = new(at, range.Length) }, limit)).Value.Content;
    }

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token)
    {
        var blob = Blob(name);
        var what = $"write {name} to";
        var ids = PartUpload.Run(PartBuffers.Shared, PartUpload.PartSize(maxSize), write, Stage, token);
        _calls.CallLongRunning(
            what, limit => blob.CommitBlockListAsync(ids, new CommitBlockListOptions(), limit), token);

        string Stage(int index, ArraySegment<byte> block, CancellationToken stop)
        {
            var id = Convert.ToBase64String(BitConverter.GetBytes(index));
            _calls.Call(what, limit => blob.StageBlockAsync(id, Content(), options: null, limit), stop);
            return id;

            MemoryStream Content() => new(block.Array!, 0, block.Count);
        }
    }

    public void Put(string name, ArraySegment<byte> content, CancellationToken token)
    {
        _calls.Call($"write {name} to", limit => Blob(name).UploadAsync(Open(), new BlobUploadOptions(), limit), token);

        MemoryStream Open() => new(content.Array!, content.Offset, content.Count);
    }

    public void Delete(string name, CancellationToken token) =>
        _calls.Call($"delete {name} in", limit => Blob(name).DeleteIfExistsAsync(cancellationToken: limit), token);

    public void Dispose()
    {
    }

    BlockBlobClient Blob(string name) => _client.GetBlockBlobClient(_prefix + name);

    static (int, string?)? Describe(Exception error) => error switch
    {
        RequestFailedException known => (known.Status, known.ErrorCode),
        MsalServiceException known => (known.StatusCode, known.ErrorCode),
        _ => error.InnerException is { } cause ? Describe(cause) : null,
    };
}
