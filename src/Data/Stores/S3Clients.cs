using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;

namespace Slotwise.Data.Stores;

/// <summary>Sets the library up. Its own search for credentials and regions would ask a metadata address.</summary>
static class S3Clients
{
    public static AmazonS3Client Create(StoreAddress address)
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var config = Configure(new AmazonS3Config(), address, "S3");
        config.ForcePathStyle = address.IsPathStyle ?? EndpointOf(address, "S3") is not null;

        // Many compatible stores refuse the newer checksums.
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;
        return new AmazonS3Client(FindCredentials(address), config);
    }

    static string? EndpointOf(StoreAddress address, string service) =>
        address.Find($"AWS_ENDPOINT_URL_{service}") ?? address.Find("AWS_ENDPOINT_URL");

    static T Configure<T>(T config, StoreAddress address, string service)
        where T : ClientConfig
    {
        var region = address.Find("AWS_REGION") ?? address.Find("AWS_DEFAULT_REGION") ?? "us-east-1";
        config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        if (EndpointOf(address, service) is { } endpoint)
        {
            config.ServiceURL = Uri.TryCreate(endpoint, UriKind.Absolute, out var uri)
                && uri.Scheme is "http" or "https"
                ? endpoint
                : throw Refuse("AWS_ENDPOINT_URL is no URL: write it as https://HOST:PORT");
            config.AuthenticationRegion = region;
        }

        config.MaxErrorRetry = 2;
        config.HttpClientFactory = address.Find("AWS_CA_BUNDLE") is { } file ? new PrivateRoots(file) : null;
        return config;
    }

    static AWSCredentials FindCredentials(StoreAddress address) =>
        (address.Find("AWS_ACCESS_KEY_ID"), address.Find("AWS_SECRET_ACCESS_KEY")) is ({ } id, { } secret)
            ? address.Find("AWS_SESSION_TOKEN") is { } session
                ? new SessionAWSCredentials(id, secret, session)
                : new BasicAWSCredentials(id, secret)
        : address.Find("AWS_WEB_IDENTITY_TOKEN_FILE") is { } file ? new WebIdentity(address, file)
        : address.Find("AWS_CONTAINER_CREDENTIALS_FULL_URI") is not null ? new GenericContainerCredentials()
        : throw Refuse($"there are no credentials for {address.Place}: give AWS_ACCESS_KEY_ID and "
            + "AWS_SECRET_ACCESS_KEY (s3.credentialsSecret), or a service account with a role");

    static TransferException Refuse(string message) => new(Failure.StoreRefused, message);

    /// <summary>The library's own class finds STS by reflection, which a native program lacks.</summary>
    sealed class WebIdentity(StoreAddress address, string tokenFile) : RefreshingAWSCredentials
    {
        protected override CredentialsRefreshState GenerateNewCredentials() =>
            GenerateNewCredentialsAsync().GetAwaiter().GetResult();

        protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
        {
            var config = Configure(new AmazonSecurityTokenServiceConfig(), address, "STS");
            using var client = new AmazonSecurityTokenServiceClient(new AnonymousAWSCredentials(), config);
            var role = (await client.AssumeRoleWithWebIdentityAsync(new()
            {
                RoleArn = address.Find("AWS_ROLE_ARN"),
                RoleSessionName = "slotwise",
                WebIdentityToken = (await File.ReadAllTextAsync(tokenFile)).Trim(),
            })).Credentials;
            return new(new(role.AccessKeyId, role.SecretAccessKey, role.SessionToken), role.Expiration!.Value);
        }
    }

    sealed class PrivateRoots : HttpClientFactory
    {
        readonly X509ChainPolicy _policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };

        public PrivateRoots(string file)
        {
            const string Remedy = "put the store's CA certificate there, as PEM (s3.caSecret, or AWS_CA_BUNDLE)";
            try
            {
                _policy.CustomTrustStore.ImportFromPemFile(file);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
            {
                throw Refuse($"{file} cannot be read ({error.Message}): {Remedy}");
            }

            if (_policy.CustomTrustStore.Count == 0)
            {
                throw Refuse($"{file} has no certificate: {Remedy}");
            }
        }

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            SslOptions = { CertificateChainPolicy = _policy },
        });
    }
}
