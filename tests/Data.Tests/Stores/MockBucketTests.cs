using Slotwise.Data.Stores;
using static Slotwise.Data.Tests.HttpStandIn;

namespace Slotwise.Data.Tests.Buckets;

/// <summary>What only Amazon has, played as its API model describes it.</summary>
public sealed class MockBucketTests : IDisposable
{
    const string Issued = """
        <Credentials><AccessKeyId>issued</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
        <SessionToken>session</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials>
        """;

    readonly HttpStandIn _amazon = new();
    readonly TestStore _home = new();
    readonly Dictionary<string, string> _variables;

    public MockBucketTests()
    {
        _variables = new() { ["HOME"] = _home.Root, ["AWS_ENDPOINT_URL"] = _amazon.Url };
        var folder = Directory.CreateDirectory($"{_home.Root}/.aws");
        File.WriteAllText($"{folder}/process", """{"Version": 1, "AccessKeyId": "printed", "SecretAccessKey": "s"}""");
        File.WriteAllText($"{folder}/credentials", """
            [default]
            aws_access_key_id=usual
            aws_secret_access_key=s
            [my shop] # a comment
              AWS_ACCESS_KEY_ID = shop
              aws_secret_access_key = s
              aws_session_token = session==
            """.ReplaceLineEndings("\r\n"));
        File.WriteAllText($"{folder}/config", $"""
            [profile "my shop"]
            s3 =
              region = nested
            region = eu-west-1
            ; region = old
            services = local
            [services local]
            s3 =
              endpoint_url = {_amazon.Url}
            [profile role]
            role_arn = arn:aws:iam::111122223333:role/shop
            source_profile = my shop
            external_id = agreed
            [profile process]
            credential_process = cat "{folder}/process"
            [profile failing]
            credential_process = echo TOP-SECRET
            [profile circle]
            role_arn = role
            source_profile = circle
            [profile web]
            role_arn = untrusted
            web_identity_token_file = {folder}/process
            """);
        _amazon.Answer = ask => ask.Method == "GET" ? Reply(200, EmptyList)
            : ask.Body.Contains("ExternalId=agreed") && ask["Authorization"]!.Contains("=shop/")
                ? Reply(200, $"<AssumeRoleResponse><AssumeRoleResult>{Issued}</AssumeRoleResult></AssumeRoleResponse>")
            : Reply(403, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
    }

    public void Dispose()
    {
        _amazon.Dispose();
        _home.Dispose();
    }

    [Theory]
    [InlineData("", "usual/.*/us-east-1", null)]
    [InlineData("my shop", "shop/.*/eu-west-1", "session==")]
    [InlineData("role", "issued/", "session")]
    [InlineData("process", "printed/", null)]
    public void A_profile_signs_the_requests(string profile, string signer, string? session)
    {
        _variables["AWS_PROFILE"] = profile;

        Assert.Empty(Open().List("", default));

        Assert.Matches($"Credential={signer}", _amazon.Asked.Last()["Authorization"]);
        Assert.Equal(session, _amazon.Asked.Last()["X-Amz-Security-Token"]);
    }

    [Fact]
    public void A_profile_names_the_endpoint()
    {
        _variables.Remove("AWS_ENDPOINT_URL");

        using var client = new S3Clients(AddressOf("backups", "my shop")).Create(isDirectoryBucket: false);

        Assert.Equal($"{_amazon.Url}/", client.Config.ServiceURL);
    }

    [Theory]
    [InlineData(null, "variable")]
    [InlineData("my shop", "shop")]
    public void Only_the_option_comes_before_keys_in_the_environment(string? option, string signer)
    {
        _variables["AWS_PROFILE"] = "my shop";
        _variables["AWS_ACCESS_KEY_ID"] = "variable";
        _variables["AWS_SECRET_ACCESS_KEY"] = "s";

        Assert.Empty(Open(profile: option).List("", default));

        Assert.Contains($"Credential={signer}/", _amazon.Asked.Last()["Authorization"]);
    }

    [Theory]
    [InlineData("shpo", "there is no profile shpo")]
    [InlineData("circle", "check its source_profile")]
    [InlineData("failing", "from the credential_process of profile failing")]
    [InlineData("web", "from STS, for role untrusted (403 AccessDenied)")]
    public void Who_refuses_credentials_is_named_instead_of_the_store(string profile, string words)
    {
        var error = Assert.Throws<TransferException>(() => Open(profile: profile).List("", default).ToList());

        Assert.Contains(words, error.Message);
        Assert.DoesNotContain("TOP-SECRET", $"{error}");
        Assert.False(error.IsTransient);
    }

    [Fact]
    public void A_page_of_a_proxy_is_no_empty_bucket()
    {
        _amazon.Answer = _ => Reply(200, "<html><body>Sign in</body></html>");

        var error = Assert.Throws<TransferException>(() => new RestoreFinder(Open(), default).FindLatest(new()));

        Assert.Equal(Failure.StoreUnavailable, error.Reason);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("x-amz-delete-marker: true\r\n", true)]
    public void A_deletion_that_frees_nothing_is_noticed(string header, bool isKept)
    {
        _amazon.Answer = _ => Reply(204, "", header);
        using var store = Open();

        store.Delete("file", default);

        Assert.Equal(isKept, store.KeepsDeletedVersions);
    }

    [Fact]
    public void A_directory_bucket_gets_its_signature_whole_folders_and_no_MD5()
    {
        const string Files =
            "<Contents><Key>shop/other/a</Key></Contents><Contents><Key>shop/orders-1/a</Key></Contents>";
        _amazon.Answer = ask => ask switch
        {
            _ when !ask["Authorization"]!.Contains("/s3express/") => Error(400, "Signature"),
            _ when ask["Content-MD5"] is not null => Error(400, "Header"),
            _ when ask.Target.Contains("prefix=shop/o") => Error(400, "Prefix"),
            { Method: "GET" } => Reply(200, $"<ListBucketResult>{Files}</ListBucketResult>"),
            _ => Reply(200, "<Result><UploadId>1</UploadId></Result>", "ETag: \"a\"\r\n"),
        };
        using var store = Open("backups--use1-az4--x-s3");

        store.Write("orders-1/a", 1, file => file.Write("keys"u8), default);
        store.AbortUploads("orders-", _ => true, default);

        Assert.Equal("orders-1/a", Assert.Single(store.List("orders-", default)).Name);
        Assert.Equal("keys", _amazon.Asked.Last(ask => ask.Method == "PUT").Body);

        // A checksum that the upload has not announced would be refused.
        Assert.DoesNotContain(_amazon.Asked.SelectMany(ask => ask.Head), line => line.Contains("checksum"));
    }

    StoreAddress AddressOf(string bucket, string? profile) =>
        new($"s3://{bucket}/shop") { Environment = _variables.GetValueOrDefault, Profile = profile };

    IStore Open(string bucket = "backups", string? profile = null) => AddressOf(bucket, profile).Open();
}
