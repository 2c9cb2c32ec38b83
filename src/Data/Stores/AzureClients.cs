using Azure.Core;
using Azure.Identity;
using Azure.Storage.Blobs;

namespace Slotwise.Data.Stores;

/// <summary>Configures the Azure SDK, whose default credential chain would query the metadata service.</summary>
static class AzureClients
{
    const string Scope = "https://storage.azure.com/.default";

    public static (BlobContainerClient Client, StoreLogin? Login) Create(StoreAddress address, string container)
    {
        // Pin the API version: the SDK's newest reaches some regions and emulators only months later.
        var options =
            new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03) { Retry = { MaxRetries = 0 } };
        var connection = address.GetVariable("AZURE_STORAGE_CONNECTION_STRING");
        if (connection is null && FindUrl(address, "AZURE_STORAGE_SERVICE_ENDPOINT") is { } endpoint)
        {
            var identity = FindIdentity(address);
            var login = new StoreLogin(
                "Microsoft Entra ID",
                "check the identity's client id, and the issuer and subject of its federated credential",
                token => identity.GetTokenAsync(new TokenRequestContext([Scope]), token).AsTask());
            var url = new BlobUriBuilder(endpoint) { BlobContainerName = container }.ToUri();
            return (new BlobContainerClient(url, identity, options), login);
        }

        try
        {
            return (new BlobContainerClient(connection, container, options), null);
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw Refuse(
                $"AZURE_STORAGE_CONNECTION_STRING is missing or malformed, for {address.Location}: give the storage "
                + "account's connection string (azure.credentialsSecret), or its URL for a workload identity "
                + "(azure.endpoint, or AZURE_STORAGE_SERVICE_ENDPOINT)");
        }
    }

    static WorkloadIdentityCredential FindIdentity(StoreAddress address)
    {
        try
        {
            // The platform supplies the authority, so instance discovery against the public cloud is not needed.
            return new WorkloadIdentityCredential(new WorkloadIdentityCredentialOptions
            {
                TokenFilePath = Get("AZURE_FEDERATED_TOKEN_FILE"),
                ClientId = Get("AZURE_CLIENT_ID"),
                TenantId = Get("AZURE_TENANT_ID"),
                AuthorityHost = FindUrl(address, "AZURE_AUTHORITY_HOST") ?? AzureAuthorityHosts.AzurePublicCloud,
                DisableInstanceDiscovery = true,
                Retry = { MaxRetries = 0, NetworkTimeout = TimeSpan.FromSeconds(20) },
            });
        }
        catch (ArgumentException)
        {
            throw Refuse($"AZURE_TENANT_ID {Get("AZURE_TENANT_ID")} is malformed: give the id of the tenant");
        }

        string Get(string variable) => address.GetVariable(variable) ?? throw Refuse(
            $"there is no workload identity for {address.Location}, as {variable} is not set: switch workload "
            + "identity on in Kubernetes, and give job.serviceAccountName the annotation "
            + "azure.workload.identity/client-id");
    }

    static Uri? FindUrl(StoreAddress address, string variable) => address.GetVariable(variable) is not { } text ? null
        : Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme == "https" ? url
        : throw Refuse($"{variable} is not a URL with TLS: write it as https://HOST");

    static TransferException Refuse(string message) => new(Failure.StoreRefused, message);
}
