using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;

namespace Slotwise.Data.Stores;

/// <summary>Configures the AWS SDK, whose own credential and region lookup would query the metadata service.</summary>
sealed class S3Clients
{
    readonly StoreAddress _address;
    readonly AwsProfile _profile;

    public S3Clients(StoreAddress address)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        _address = address;
        _profile = AwsProfile.ChosenBy(address);
        Login = new AwsLogins(address, ConnectToSts).Find(_profile);
    }

    public AwsLogin Login { get; }

    public string Endpoint => EndpointOf("s3")?.AbsoluteUri ?? "";

    public AmazonS3Client Create(bool isDirectoryBucket)
    {
        var endpoint = EndpointOf("s3");
        var isPathStyle = _address.IsPathStyle ?? _profile["s3.addressing_style"] switch
        {
            "path" => true,
            "virtual" => false,
            _ => endpoint is not null && !isDirectoryBucket,
        };
        return Create(endpoint, isPathStyle);
    }

    /// <summary>Creates a client that treats the endpoint as the bucket's own URL; null if it cannot be that.</summary>
    public AmazonS3Client? CreateForBucketUrl(string bucket)
    {
        if (EndpointOf("s3") is not { } endpoint)
        {
            return null;
        }

        var url = new UriBuilder(endpoint);
        var path = url.Path.TrimEnd('/');
        if (path.EndsWith($"/{bucket}", StringComparison.Ordinal))
        {
            url.Path = path[..^bucket.Length];
            return Create(url.Uri, isPathStyle: true);
        }

        // With a shorter bucket name, the SDK would send its requests to the parent domain.
        if (endpoint.HostNameType == UriHostNameType.Dns && bucket.Length >= 3
            && url.Host.Split('.', 2) is [var first, { Length: > 0 } parent] && first == bucket)
        {
            url.Host = parent;
            return Create(url.Uri, isPathStyle: false);
        }

        return null;
    }

    static TransferException Refuse(string message) => new(Failure.StoreRefused, message);

    static X509ChainPolicy ReadRoots(string file)
    {
        const string Remedy = "put the store's CA certificate there, as PEM (s3.caSecret, or AWS_CA_BUNDLE)";
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw Refuse($"{file} cannot be read ({error.Message}): {Remedy}");
        }

        return policy.CustomTrustStore.Count > 0 ? policy : throw Refuse($"{file} has no certificate: {Remedy}");
    }

    AmazonS3Client Create(Uri? endpoint, bool isPathStyle)
    {
        var config = Configure(new AmazonS3Config(), endpoint);
        config.ForcePathStyle = isPathStyle;

        // Directory buckets also accept normal signatures. The SDK's session auth fails on non-Amazon endpoints.
        config.DisableS3ExpressSessionAuth = true;

        // Many compatible stores refuse the newer checksums.
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;
        return new AmazonS3Client(Login.Credentials, config);
    }

    AmazonSecurityTokenServiceClient ConnectToSts(AWSCredentials credentials) =>
        new(credentials, Configure(new AmazonSecurityTokenServiceConfig(), EndpointOf("sts")));

    Uri? EndpointOf(string service)
    {
        var text = _address.GetVariable($"AWS_ENDPOINT_URL_{service.ToUpperInvariant()}")
            ?? _address.GetVariable("AWS_ENDPOINT_URL")
            ?? _profile[$"{service}.endpoint_url"] ?? _profile["endpoint_url"];
        return text is null ? null
            : Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" ? uri
            : throw Refuse(
                "AWS_ENDPOINT_URL, or the profile's endpoint_url, is not a URL: write it as https://HOST:PORT");
    }

    T Configure<T>(T config, Uri? endpoint)
        where T : ClientConfig
    {
        var region = _address.GetVariable("AWS_REGION") ?? _address.GetVariable("AWS_DEFAULT_REGION")
            ?? _profile["region"] ?? "us-east-1";
        config.IgnoreConfiguredEndpointUrls = true;
        config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        if (endpoint is not null)
        {
            config.ServiceURL = endpoint.AbsoluteUri;
            config.AuthenticationRegion = region;
        }

        // RemoteCalls does the retrying. The SDK needs one retry of its own to correct clock skew.
        config.MaxErrorRetry = 1;
        var roots =
            (_address.GetVariable("AWS_CA_BUNDLE") ?? _profile["ca_bundle"]) is { } file ? ReadRoots(file) : null;
        if (roots is not null && endpoint != EndpointOf("s3"))
        {
            // Also trust public roots: a separate STS has a public certificate, unless a proxy intercepts TLS.
            using var system = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
            roots.CustomTrustStore.AddRange(system.Certificates);
        }

        config.HttpClientFactory = new StoreConnections(roots);
        return config;
    }

    /// <summary>Creates the HTTP clients, which honor HTTPS_PROXY and NO_PROXY.</summary>
    sealed class StoreConnections(X509ChainPolicy? roots) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig)
        {
            var handler = new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                SslOptions = { CertificateChainPolicy = roots },
            };

            // STS requests are never cancelled, so without a timeout a hung one would block all later ones.
            var timeout = clientConfig is AmazonS3Config ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(20);
            return new HttpClient(handler) { Timeout = timeout };
        }
    }
}
