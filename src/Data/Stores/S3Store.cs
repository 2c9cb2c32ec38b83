using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Slotwise.Data.Stores;

/// <summary>A bucket of S3, or of a store that is compatible with it.</summary>
sealed class S3Store(StoreAddress address, string bucket, string prefix) : IStore
{
    readonly AmazonS3Client _client = S3Clients.Create(address);

    readonly RemoteCalls _calls = new(
        address.Place,
        error => error is AmazonServiceException known ? ((int)known.StatusCode, known.ErrorCode) : null);

    public string Place => address.Place;

    public IEnumerable<StoredFile> List(string start, CancellationToken token)
    {
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix + start };
        do
        {
            var page = _calls.Call("list", limit => _client.ListObjectsV2Async(request, limit), token);
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
            foreach (var file in page.S3Objects?.Where(file => !file.Key.EndsWith('/')) ?? [])
            {
                yield return new StoredFile(file.Key[prefix.Length..], file.Size ?? 0);
            }
        }
        while (request.ContinuationToken is not null);
    }

    public long SizeOf(string name, CancellationToken token) => _calls.Call(
        $"find {name} in", limit => _client.GetObjectMetadataAsync(bucket, prefix + name, limit), token).ContentLength;

    public Stream Read(StoredFile file, CancellationToken token)
    {
        return new ChunkReader(_calls.Read(file, OpenAsync, token));

        async Task<Stream> OpenAsync(long at, int length, CancellationToken limit)
        {
            var range = new ByteRange(at, at + length - 1);
            var request = new GetObjectRequest { BucketName = bucket, Key = prefix + file.Name, ByteRange = range };
            return (await _client.GetObjectAsync(request, limit)).ResponseStream;
        }
    }

    public void Write(string name, long largestSize, Action<Stream> write, CancellationToken token)
    {
        var (key, what) = (prefix + name, $"write {name} to");
        var id = _calls.Call(what, limit => _client.InitiateMultipartUploadAsync(bucket, key, limit), token).UploadId;
        var whole =
            new CompleteMultipartUploadRequest { BucketName = bucket, Key = key, UploadId = id, PartETags = [] };
        using var parts = new ChunkWriter(RemoteCalls.PartSize(largestSize), part =>
        {
            // With the library's signed chunks, some stores refuse the part and others store the signatures too.
            var request = new UploadPartRequest
            {
                BucketName = bucket,
                Key = key,
                UploadId = id,
                PartNumber = whole.PartETags.Count + 1,
                InputStream = new MemoryStream(part.Array!, 0, part.Count),
                UseChunkEncoding = false,
                MD5Digest = Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.MD5, part)),
            };
            if (part.Count > 0)
            {
                var sent = _calls.Call(what, limit => _client.UploadPartAsync(request, limit), token);
                whole.PartETags.Add(new PartETag(request.PartNumber.Value, sent.ETag));
            }
        });
        write(parts);
        parts.EndChunk();
        _calls.Call(what, limit => _client.CompleteMultipartUploadAsync(whole, limit), token);
    }

    public void Delete(string name, CancellationToken token) =>
        _calls.Call($"delete {name} in", limit => _client.DeleteObjectAsync(bucket, prefix + name, limit), token);

    public void AbortUploads(string start, Func<string, bool> isAbandoned, CancellationToken token)
    {
        foreach (var upload in _calls.Call("list the unfinished uploads in", ListAsync, token) ?? [])
        {
            if (upload.Key.StartsWith(prefix, StringComparison.Ordinal) && isAbandoned(upload.Key[prefix.Length..]))
            {
                _calls.Call(
                    "abort an upload to",
                    limit => _client.AbortMultipartUploadAsync(bucket, upload.Key, upload.UploadId, limit),
                    token);
            }
        }

        async Task<List<MultipartUpload>?> ListAsync(CancellationToken limit)
        {
            try
            {
                return (await _client.ListMultipartUploadsAsync(bucket, prefix + start, limit)).MultipartUploads;
            }
            catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchUpload")
            {
                // The answer of rclone for a bucket that never had an upload.
                return null;
            }
        }
    }

    public void Dispose() => _client.Dispose();
}
