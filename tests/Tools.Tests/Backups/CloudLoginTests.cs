using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Slotwise.Data.Tests;
using Slotwise.Testing;
using static Slotwise.Data.Tests.HttpStandIn;

namespace Slotwise.Tools.Tests.Backups;

/// <summary>
/// What the libraries take from their process. Every host but 127.0.0.1 leads to a mock, as its proxy. The suite
/// Tools.Native runs these with the native program.
/// </summary>
[UnsupportedOSPlatform("windows")]
[Trait("Needs", "Linux")]
public sealed class CloudLoginTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("slotwise-login-").FullName;
    readonly HttpStandIn _proxy = new();
    readonly Dictionary<string, string> _variables;

    public CloudLoginTests()
    {
        var inherited = Environment.GetEnvironmentVariables().Keys.Cast<string>();
        _variables =
            inherited.Where(name => name.Split('_')[0] is "AWS" or "AZURE").ToDictionary(name => name, _ => "");
        _variables["AWS_EC2_METADATA_DISABLED"] = "true";
        _variables["AWS_ENDPOINT_URL"] = _proxy.Url;
        _variables["http_proxy"] = _proxy.Url;
        _variables["https_proxy"] = _proxy.Url;
        _variables["no_proxy"] = "127.0.0.1";
    }

    public void Dispose()
    {
        _proxy.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("trusted", "There are no backups in azure://backups/orders")]
    [InlineData("of-another-pod", "from Microsoft Entra ID (401 invalid_client)", Explicit = true)]
    public async Task A_workload_identity_reaches_Azure(string podToken, string words)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = authority.Issue(["127.0.0.1"]);
        using var azure = new HttpStandIn(X509Certificate2.CreateFromPem(certificate, key));
        azure.Answer = ask => ask switch
        {
            _ when ask.Is("POST", "/tenant/oauth2/v2.0/token") && ask.Body.Contains("client_assertion=trusted") =>
                Reply(200, """{"token_type": "Bearer", "expires_in": 3600, "access_token": "issued"}"""),
            _ when ask.Is("GET", "/account/backups?") && ask["Authorization"] == "Bearer issued" =>
                Reply(200, "<EnumerationResults><Blobs/><NextMarker/></EnumerationResults>"),
            _ => Reply(401, $$"""{"error": "invalid_client", "error_description": "{{podToken}}"}"""),
        };
        _variables["SSL_CERT_FILE"] = Write("ca.crt", authority.Root);
        _variables["AZURE_FEDERATED_TOKEN_FILE"] = Write("token", podToken);
        _variables["AZURE_AUTHORITY_HOST"] = azure.Url;
        _variables["AZURE_STORAGE_SERVICE_ENDPOINT"] = $"{azure.Url}/account";
        _variables["AZURE_TENANT_ID"] = "tenant";
        _variables["AZURE_CLIENT_ID"] = "client";

        var said = await ListAsync("azure://backups/orders");

        Assert.True(said.Contains(words), said);
        Assert.DoesNotContain(podToken, said);
        Assert.Empty(_proxy.Asked);
    }

    [Fact]
    public async Task A_signed_in_profile_reaches_a_buckets_own_host_by_a_proxy_and_finds_the_folder_that_was_meant()
    {
        const string Key = "orders/orders-20261228-011358.634-7692c3ad3500000000/manifest.json";
        var cli = Write("aws", """
            #!/bin/sh
            [ "$*" = "configure export-credentials --profile shop" ] &&
                echo '{"Version": 1, "AccessKeyId": "signed-in", "SecretAccessKey": "s"}'
            """);
        File.SetUnixFileMode(cli, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _variables["PATH"] = $"{_folder}:/bin";
        _variables["AWS_PROFILE"] = "shop";
        _variables["AWS_CONFIG_FILE"] = Write("config", """
            [profile shop]
            sso_session = company
            sso_account_id = 111122223333
            sso_role_name = backups
            [sso-session company]
            sso_region = us-east-1
            sso_start_url = http://127.0.0.1/start
            """);
        _variables["AWS_ENDPOINT_URL"] = "http://backups.s3.localhost";
        _proxy.Answer = ask =>
            ask.Is("GET", "http://backups.s3.localhost/?") && ask["Authorization"]!.Contains("=signed-in/")
                ? Reply(200, EmptyList.Replace("</Name>", $"</Name><Contents><Key>{Key}</Key></Contents>"))
                : Error(404, "NoSuchKey");

        Assert.Equal(
            "There are no backups in s3://backups/odrers. There are some in s3://backups/orders.\n",
            await ListAsync("s3://backups/odrers"));
    }

    [Fact(Explicit = true)]
    [Trait("Needs", "Time")]
    public async Task A_refusing_agent_is_named_instead_of_the_store()
    {
        _variables["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = $"{_proxy.Url}/v1/credentials";
        _proxy.Answer = _ => Reply(403);

        Assert.Contains("from the Pod Identity agent", await ListAsync("s3://backups"));
    }

    [Fact(Explicit = true)]
    public async Task An_STS_with_a_public_certificate_is_trusted_beside_the_private_CA_of_the_store()
    {
        using var known = new TestAuthority(DateTimeOffset.UtcNow);
        using var own = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = known.Issue(["127.0.0.1"]);
        using var sts = new HttpStandIn(X509Certificate2.CreateFromPem(certificate, key));
        sts.Answer = _ => Error(403, "AccessDenied");
        _variables["SSL_CERT_FILE"] = Write("public.crt", known.Root);
        _variables["AWS_CA_BUNDLE"] = Write("private.crt", own.Root);
        _variables["AWS_ENDPOINT_URL_STS"] = sts.Url;
        _variables["AWS_ROLE_ARN"] = "arn:aws:iam::111122223333:role/shop";
        _variables["AWS_WEB_IDENTITY_TOKEN_FILE"] = Write("token", "of-the-pod");

        await ListAsync("s3://backups");

        Assert.Contains(sts.Asked, ask => ask.Body.Contains("of-the-pod"));
    }

    string Write(string name, string text)
    {
        File.WriteAllText($"{_folder}/{name}", text);
        return $"{_folder}/{name}";
    }

    async Task<string> ListAsync(string place)
    {
        var result = await SlotwiseProcess.RunAsync(_variables, "backup", "list", place);
        return result.Output + result.Errors;
    }
}
