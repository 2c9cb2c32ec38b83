using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Slotwise.Data.Stores;

/// <summary>A bucket of S3, or of a store that is compatible with it.</summary>
sealed class S3Store : IRangeStore
{
    readonly StoreAddress _address;
    readonly string _bucket;
    readonly string _prefix;
    readonly RemoteCalls _calls;
    readonly AmazonS3Client _forStoreUrl;
    readonly AmazonS3Client? _forBucketUrl;
    AmazonS3Client? _chosen;

    public S3Store(StoreAddress address, string bucket, string prefix)
    {
        var clients = new S3Clients(address);
        _address = address;
        _bucket = bucket;
        _prefix = prefix;
        _calls = new RemoteCalls(address.Location, Describe) { Login = clients.Login.Provider };
        _forStoreUrl = clients.Create(IsDirectoryBucket(bucket));
        _forBucketUrl = clients.CreateForBucketUrl(bucket);
        Endpoint = clients.Endpoint;
    }

    public string Location => _address.Location;

    public string Endpoint { get; }

    public bool KeepsDeletedVersions { get; private set; }

    public bool ListsByName => !IsDirectoryBucket(_bucket);

    /// <summary>Whether it is an S3 Express bucket, which lists only by folder prefix and accepts no MD5.</summary>
    public static bool IsDirectoryBucket(string bucket) => bucket.EndsWith("--x-s3", StringComparison.Ordinal);

    public IEnumerable<StoredFile> List(string prefix, CancellationToken token)
    {
        var client = Connect(token);
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = ListablePrefix(prefix) };
        do
        {
            var page = _calls.Call("list", ReadPageAsync, token);
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
            foreach (var file in
                page.S3Objects?.Where(one => HasPrefix(one.Key, prefix) && !one.Key.EndsWith('/')) ?? [])
            {
                yield return new StoredFile(file.Key[_prefix.Length..], file.Size ?? 0);
            }
        }
        while (request.ContinuationToken is not null);

        // The SDK parses any XML, such as a proxy's error page, as an empty bucket.
        async Task<ListObjectsV2Response> ReadPageAsync(CancellationToken limit)
        {
            var page = await client.ListObjectsV2Async(request, limit);
            return page is { Name: null, IsTruncated: null, KeyCount: null, S3Objects: null }
                or { IsTruncated: true, NextContinuationToken: null }
                ? throw new IOException("the response is not a complete list of files")
                : page;
        }
    }

    public long SizeOf(string name, CancellationToken token)
    {
        var client = Connect(token);
        var key = _prefix + name;
        return _calls.Call($"find {name} in", limit => client.GetObjectMetadataAsync(_bucket, key, limit), token)
            .ContentLength;
    }

    public Stream Read(StoredFile file, CancellationToken token) =>
        new ChunkReader(RemoteCalls.Read(this, file, token));

    public void ReadRange(string name, long at, Memory<byte> range, CancellationToken token)
    {
        var client = Connect(token);
        var bytes = new ByteRange(at, at + range.Length - 1);
        var request = new GetObjectRequest { BucketName = _bucket, Key = _prefix + name, ByteRange = bytes };
        _calls.ReadRange(
            name, range, async limit => (await client.GetObjectAsync(request, limit)).ResponseStream, token);
    }

    public void Write(string name, long maxSize, Action<Stream> write, CancellationToken token)
    {
        var upload = NewUpload(name, token);
        upload.Begin(_address, token);
        try
        {
            var size = PartUpload.PartSize(maxSize);
            upload.Complete(PartUpload.Run(PartBuffers.Shared, size, write, upload.Send, token), token);
        }
        catch
        {
            upload.TryAbort();
            throw;
        }
    }

    public void Put(string name, ArraySegment<byte> content, CancellationToken token) =>
        NewUpload(name, token).Put(_address, content, token);

    public void Delete(string name, CancellationToken token)
    {
        var client = Connect(token);
        KeepsDeletedVersions |= _calls.Call($"delete {name} in", LeavesVersionAsync, token);

        async Task<bool> LeavesVersionAsync(CancellationToken limit)
        {
            try
            {
                return (await client.DeleteObjectAsync(_bucket, _prefix + name, limit)).DeleteMarker == "true";
            }
            catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchKey")
            {
                // An earlier attempt deleted it, but its response was lost.
                return false;
            }
        }
    }

    public void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token)
    {
        const string What = "list the unfinished uploads in";
        var client = Connect(token);

        // MinIO lists uploads only for an exact key, or without a prefix.
        var uploads = _calls.Call(What, limit => ListAsync(ListablePrefix(start), limit), token)
            ?? _calls.Call(What, limit => ListAsync(prefix: null, limit), token)
            ?? [];
        foreach (var upload in
            uploads.Where(one => HasPrefix(one.Key, start) && isAbandoned(one.Key[_prefix.Length..])))
        {
            _calls.Call(
                "abort an upload to",
                limit => client.AbortMultipartUploadAsync(_bucket, upload.Key, upload.UploadId, limit),
                token);
        }

        async Task<List<MultipartUpload>?> ListAsync(string? prefix, CancellationToken limit)
        {
            try
            {
                return (await client.ListMultipartUploadsAsync(_bucket, prefix, limit)).MultipartUploads;
            }
            catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchUpload"
                || (prefix is null && error.StatusCode == HttpStatusCode.Forbidden))
            {
                // Not errors: rclone answers NoSuchUpload if the bucket never had an upload, and a policy that is
                // limited to one prefix forbids listing the uploads of the whole bucket.
                return null;
            }
        }
    }

    public void Dispose()
    {
        _forStoreUrl.Dispose();
        _forBucketUrl?.Dispose();
    }

    static (int, string?)? Describe(Exception error) => error switch
    {
        AmazonServiceException { StatusCode: > 0 } known => ((int)known.StatusCode, known.ErrorCode),
        HttpRequestException { StatusCode: { } status } => ((int)status, null),
        _ => error.InnerException is { } cause ? Describe(cause) : null,
    };

    S3Upload NewUpload(string name, CancellationToken token) =>
        new(Connect(token), _calls, _bucket, _prefix + name, $"write {name} to");

    bool HasPrefix(string key, string start) => key.StartsWith(_prefix + start, StringComparison.Ordinal);

    string ListablePrefix(string start) =>
        _prefix + (IsDirectoryBucket(_bucket) ? start[..(start.LastIndexOf('/') + 1)] : start);

    /// <summary>
    /// Returns the S3 client, testing once whether the endpoint is the bucket's own URL or the service's. Providers'
    /// consoles show URLs that include the bucket, but a hostname may also match its name by chance.
    /// </summary>
    AmazonS3Client Connect(CancellationToken token) => _chosen ??=
        _forBucketUrl is not null && _calls.Call("list", IsBucketUrlAsync, token) ? _forBucketUrl : _forStoreUrl;

    async Task<bool> IsBucketUrlAsync(CancellationToken limit)
    {
        try
        {
            var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = _prefix, MaxKeys = 1 };
            return (await _forBucketUrl!.ListObjectsV2Async(request, limit)).Name == _bucket;
        }
        catch (AmazonServiceException error) when ((int)error.StatusCode is (> 0 and < 408) or 501)
        {
            return false;
        }
    }
}
