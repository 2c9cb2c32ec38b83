using System.Net;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace Slotwise.Data.Stores;

/// <summary>Uploads one file to S3, in parts or with a single request.</summary>
sealed class S3Upload(AmazonS3Client client, RemoteCalls calls, string bucket, string key, string what)
{
    static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(5);

    string? _id;
    long _size;

    public void Put(StoreAddress address, ArraySegment<byte> content, CancellationToken token)
    {
        calls.Call(what, SendAsync, token);

        async Task<string> SendAsync(CancellationToken limit)
        {
            var request = new PutObjectRequest
            {
                BucketName = bucket,
                Key = key,
                ServerSideEncryptionMethod = EncryptionOf(address),
                ServerSideEncryptionKeyManagementServiceKeyId = address.KmsKeyId,
                InputStream = new MemoryStream(content.Array!, content.Offset, content.Count),
                UseChunkEncoding = false,
                MD5Digest = DigestOf(content),
            };
            try
            {
                return (await client.PutObjectAsync(request, limit)).ETag
                    ?? throw new IOException("the answer does not confirm the file");
            }
            catch (AmazonS3Exception error) when (error.ErrorCode == "AccessDenied")
            {
                throw Denied(address);
            }
        }
    }

    public void Begin(StoreAddress address, CancellationToken token)
    {
        var request = new InitiateMultipartUploadRequest
        {
            BucketName = bucket,
            Key = key,
            ServerSideEncryptionMethod = EncryptionOf(address),
            ServerSideEncryptionKeyManagementServiceKeyId = address.KmsKeyId,
        };
        _id = calls.Call(what, BeginAsync, token);

        async Task<string> BeginAsync(CancellationToken limit)
        {
            try
            {
                return (await client.InitiateMultipartUploadAsync(request, limit)).UploadId
                    ?? throw new IOException("the answer names no upload");
            }
            catch (AmazonS3Exception error) when (error.ErrorCode == "AccessDenied")
            {
                throw Denied(address);
            }
        }
    }

    /// <summary>Uploads the part with this zero-based index, and returns the store's ID for it.</summary>
    public string Send(int index, ArraySegment<byte> part, CancellationToken token)
    {
        var digest = DigestOf(part);
        Interlocked.Add(ref _size, part.Count);
        return calls.Call(what, SendAsync, token);

        async Task<string> SendAsync(CancellationToken limit)
        {
            // With the SDK's chunked signing, some stores reject the part and others store the signatures as data.
            var request = new UploadPartRequest
            {
                BucketName = bucket,
                Key = key,
                UploadId = _id,
                PartNumber = index + 1,
                InputStream = new MemoryStream(part.Array!, 0, part.Count),
                UseChunkEncoding = false,
                MD5Digest = digest,
            };
            return (await client.UploadPartAsync(request, limit)).ETag
                ?? throw new IOException("the answer does not confirm the part");
        }
    }

    public void Complete(List<string> tags, CancellationToken token)
    {
        List<PartETag> parts = [.. tags.Select((tag, index) => new PartETag(index + 1, tag))];
        calls.CallLongRunning(what, limit => CompleteAsync(parts, limit), token);
    }

    /// <summary>
    /// Aborts by upload ID, as not every store lists uploads. If this fails, the next backup retries.
    /// </summary>
    public void TryAbort()
    {
        using var end = new CancellationTokenSource(AbortTimeout);
        TransferException.Catch(
            () => calls.Call(what, limit => client.AbortMultipartUploadAsync(bucket, key, _id, limit), end.Token));
    }

    static ServerSideEncryptionMethod? EncryptionOf(StoreAddress address) =>
        (address.ServerSideEncryption ?? (address.KmsKeyId is null ? null : "aws:kms")) is { } method
            ? new ServerSideEncryptionMethod(method)
            : null;

    string? DigestOf(ArraySegment<byte> bytes) => S3Store.IsDirectoryBucket(bucket)
        ? null
        : Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.MD5, bytes));

    TransferException Denied(StoreAddress address) => new(
        Failure.StoreRefused,
        $"cannot {what} {address.Location} (403 AccessDenied): check the credentials, their permissions for "
        + "the bucket and its KMS key, and which encryption the bucket's policy demands "
        + "(s3.serverSideEncryption and s3.kmsKeyId, or --sse and --sse-kms-key-id)");

    async Task<bool> CompleteAsync(List<PartETag> parts, CancellationToken limit)
    {
        try
        {
            await client.CompleteMultipartUploadAsync(
                new() { BucketName = bucket, Key = key, UploadId = _id, PartETags = parts }, limit);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchUpload")
        {
            // An earlier attempt may have completed it, with its response lost.
            if (!await IsCompleteAsync(limit))
            {
                throw;
            }
        }

        return true;
    }

    async Task<bool> IsCompleteAsync(CancellationToken limit)
    {
        try
        {
            return (await client.GetObjectMetadataAsync(bucket, key, limit)).ContentLength == _size;
        }
        catch (AmazonS3Exception error) when (error.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            return false;
        }
    }
}
