using System.Diagnostics;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Encryption;

/// <summary>
/// The operator admits a Secret exactly if real servers work with its files: they load them, and a client that has the
/// same files gets in, as one node does at another.
/// </summary>
[Trait("Needs", "Linux")]
public sealed class CertificateKindsTests
{
    const string Host = "orders.default.svc";
    const string Plain = "authority ca; leaf tls ca; ";
    const string Deep = "authority ca; authority upper ca; authority lower upper; leaf tls lower; ";
    const string Rsa = "key tls RSA; " + Plain;

    static readonly string[] Files = ["tls.crt", "tls.key", "ca.crt"];

    /// <summary>With OpenSSL 3.0 and with a recent one.</summary>
    static readonly Lazy<ServerProgram[]> Programs =
        new(() => [ServerPrograms.Find("redis", "7.0"), ServerPrograms.Find("valkey", "9")]);

    /// <summary>How the files are made, and words of the refusal; null where they work.</summary>
    static readonly SortedDictionary<string, (string Script, string? Cause)> Kinds = new(StringComparer.Ordinal)
    {
        ["P-256 in PKCS#8"] = (Plain, null),
        ["P-521 in SEC1 after its parameters"] = ("openssl ecparam -genkey -name secp521r1 > tls.key; " + Plain, null),
        ["RSA in PKCS#1"] = (Rsa + "openssl rsa -traditional -in tls.key -out k; mv k tls.key", null),
        ["RSA-PSS"] = ("key tls RSA-PSS; cp tls.key ca.key; " + Plain, null),
        ["Ed25519 all the way"] =
            ("for k in tls ca lower; do key $k ED25519; done; " + Deep + "cat lower.crt upper.crt >> tls.crt", null),
        ["a key only for agreement"] = ("authority ca; leaf tls ca keyUsage=keyAgreement", null),
        ["byte order marks"] = (Plain + @"sed -i '1s/^/\xef\xbb\xbf/' tls.crt tls.key ca.crt", null),
        ["CRLF and trailing blanks"] = (Plain + @"sed -i 's/$/ \r/' tls.crt tls.key ca.crt", null),
        ["text around the blocks"] =
            (Plain + "sed -i '1i Bag Attributes: NOT ENCRYPTED\n$a the end' tls.crt tls.key ca.crt", null),
        ["base64 in one long line"] = (Plain + @"sed -i -z 's/\([^-]\)\n\([^-]\)/\1\2/g' tls.crt tls.key ca.crt", null),
        ["everything in each file"] =
            (Plain + "cat tls.crt tls.key ca.crt > all; for f in tls.crt tls.key ca.crt; do cp all $f; done", null),
        ["a root with notes of trust"] =
            (Plain + "openssl x509 -in ca.crt -addtrust serverAuth -addtrust clientAuth -out t; mv t ca.crt", null),
        ["intermediates in the wrong order"] = (Deep + "cat upper.crt ca.crt lower.crt >> tls.crt", null),
        ["intermediates among the roots"] = (Deep + "cat lower.crt upper.crt >> ca.crt", null),
        ["self-signed"] = ("ids=$no_ids; leaf tls tls keyUsage=digitalSignature; cp tls.crt ca.crt", null),
        ["a root signed with SHA-1"] = ("digest=-sha1 authority ca; digest= leaf tls ca", null),
        ["folded into one line"] = (Plain + @"tr '\n' ' ' < tls.crt > f; mv f tls.crt",
            "tls.crt cannot be read as PEM: BEGIN in line 1 has no line of its own"),
        ["a folded key"] =
            (Plain + @"tr '\n' ' ' < tls.key > f; mv f tls.key", "tls.key cannot be read as PEM: BEGIN in line 1"),
        ["escaped line breaks"] = (Plain + @"sed -i -z 's/\n/\\n/g' ca.crt",
            @"ca.crt cannot be read as PEM: line 1 has the two characters \n"),
        ["indented"] = (Plain + "sed -i 's/^/  /' tls.crt", "line 1 is indented"),
        ["joined without a line break"] = (
            Plain + "authority b; printf %s \"$(cat b.crt)\" | cat - ca.crt > j; mv j ca.crt",
            "has no END line of its own"),
        ["cut off"] = (Plain + "head -n 3 tls.crt > h; mv h tls.crt", "has no END line"),
        ["a line is missing in a root"] =
            (Plain + "authority b; sed 3d b.crt >> ca.crt", "certificate number 2 in ca.crt is damaged"),
        ["a line is missing in the key"] = (Plain + "sed -i 3d tls.key", "tls.key is damaged"),
        ["DER"] = (Plain + "openssl x509 -in tls.crt -outform DER -out d; mv d tls.crt", "it is binary"),
        ["base64 twice"] = (Plain + "base64 tls.key > b; mv b tls.key", "base64 twice"),
        ["UTF-16"] = (Plain + "iconv -t UTF-16 ca.crt > u; mv u ca.crt", "UTF-16"),
        ["a request in place of the certificate"] = (Plain + "cp request tls.crt", "tls.crt has no block CERTIFICATE"),
        ["a public key"] =
            (Plain + "openssl pkey -in tls.key -pubout -out p; mv p tls.key", "tls.key has no block PRIVATE KEY"),
        ["a passphrase in PKCS#8"] =
            (Plain + "openssl pkey -in tls.key -aes128 -passout pass:word -out e; mv e tls.key", "passphrase"),
        ["a passphrase in SEC1"] =
            (Plain + "openssl ec -in tls.key -aes128 -passout pass:word -out e; mv e tls.key", "passphrase"),
        ["another Ed25519 key"] =
            ("key tls ED25519; " + Plain + "key tls ED25519", "tls.key is not the key of tls.crt"),
        ["the root first"] =
            (Plain + "cat ca.crt tls.crt > r; mv r tls.crt", "is number 2 in tls.crt, which is the wrong order"),
        ["only the intermediate"] = (Deep + "cp lower.crt ca.crt",
            "ca.crt has only the intermediate \"CN=lower\", and servers need its root \"CN=upper\""),
        ["a missing intermediate"] = (Deep, "its issuer \"CN=lower\" is not there"),
        ["another root of the same name"] =
            ("ids=$no_ids; " + Plain + "key ca; authority ca", "no CA certificate in ca.crt signed it"),
        ["a root that is rejected"] = (
            Plain + "authority b; openssl x509 -in ca.crt -addreject serverAuth >> b.crt; mv b.crt ca.crt",
            "no CA certificate in ca.crt signed it"),
        ["an issuer that is no authority"] =
            ("authority ca; leaf b ca; leaf tls b; cat b.crt >> tls.crt", "no CA certificate in ca.crt signed it"),
        ["RSA of 1024 bits"] =
            ("key tls RSA -pkeyopt rsa_keygen_bits:1024; " + Plain, "it has an RSA key of 1024 bits"),
        ["a root of 1024 bits"] =
            ("key ca RSA -pkeyopt rsa_keygen_bits:1024; " + Plain, "its issuer \"CN=ca\" has an RSA key of 1024 bits"),
        ["signed with SHA-1"] = ("authority ca; digest=-sha1 leaf tls ca", "it is signed with SHA-1"),
        ["Ed448"] = ("key tls ED448; " + Plain, "its key has the algorithm ED448"),
        ["secp256k1"] = ("key tls EC -pkeyopt ec_paramgen_curve:secp256k1; " + Plain, "no named curve"),
        ["a key only for encipherment"] =
            ("authority ca; leaf tls ca keyUsage=keyEncipherment", "\"digital signature\""),
        ["only for servers"] = ("authority ca; leaf tls ca extendedKeyUsage=serverAuth", "\"client auth\""),
        ["an issuer only for servers"] = (
            "authority ca; authority b ca extendedKeyUsage=serverAuth; leaf tls b; cat b.crt >> tls.crt",
            "its issuer \"CN=b\" may not be used"),
    };

    public static TheoryData<string> Names => [.. Kinds.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task What_servers_take_works_and_the_rest_is_refused_with_its_cause(string kind)
    {
        var (script, cause) = Kinds[kind];
        using var files = new OpenSslFiles([Host], script);
        var read = ServerCertificate.Read(SecretOf(files), [Host], out var problem);

        Assert.True(cause is null ? problem is null : problem?.Contains(cause, StringComparison.Ordinal), problem);

        // Servers differ in Ed448: conda-forge's take it, and Debian's do not.
        foreach (var program in kind == "Ed448" ? [] : Programs.Value)
        {
            await using var server = await RedisServer.StartAsync(program.Server);
            var port = await OfferAsync(server, [.. Files.Select(files.PathOf)]);
            Assert.Equal(cause is null, port is not null
                && await PingAsync(program, port.Value, [.. Files.Select(files.PathOf)]));
            if (read is not null)
            {
                await AssertWorksAsync(program, server, files, new TlsFiles([]).With(read).Prune([], SettingsOf(read)));
            }
        }
    }

    [Fact]
    public async Task The_root_of_an_issuer_that_gives_only_its_intermediate_comes_from_another_Secret()
    {
        using var files = new OpenSslFiles([Host], "authority root; authority ca root; leaf tls ca");
        var read = ServerCertificate.Read(SecretOf(files), [Host], out var problem, extraRoots: files["root.crt"]);
        Assert.Null(problem);

        await using var server = await RedisServer.StartAsync(Programs.Value[0].Server);
        await AssertWorksAsync(Programs.Value[0], server, files,
            new TlsFiles([]).With(read!).Prune([], SettingsOf(read!)));
        Assert.Contains(files["ca.crt"].Trim(), read!.Certificate, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("for n in old new; do subject=same leaf $n $n; cp $n.crt $n-ca.crt; done")]
    [InlineData("for n in old new; do subject=same authority $n-ca; subject= leaf $n $n-ca; done; "
        + "cat old-ca.crt new-ca.crt > b; cp b old-ca.crt; cp b new-ca.crt")]
    public async Task Of_two_roots_with_one_name_the_one_in_use_is_trusted(string script)
    {
        using var files = new OpenSslFiles([Host], $"ids=$no_ids; {script}");
        var (old, renewed) = (Read("old"), Read("new"));
        var both = new TlsFiles([]).With(old).With(renewed);
        var goal = new TlsSettings(renewed.Id, $"{renewed.Id}-{old.Id}", ClientCertificates.Required);
        var interim = new TlsSettings(old.Id, $"{old.Id}-{renewed.Id}", ClientCertificates.Required);
        Assert.True(both.HaveAmbiguousRoots(old.Id, renewed.Id));

        await using var server = await RedisServer.StartAsync(Programs.Value[0].Server);
        foreach (var settings in new[] { interim, goal })
        {
            var stored = both.Prune([], goal, settings.Certificate, interim.Authorities);
            await AssertWorksAsync(Programs.Value[0], server, files, stored, settings);
        }

        ServerCertificate Read(string name) => GivenTls.Read(
            GivenTls.Secret(files[$"{name}.crt"], files[$"{name}.key"], files[$"{name}-ca.crt"]), Host);
    }

    static TlsSettings SettingsOf(ServerCertificate read) => new(read.Id, read.Id, ClientCertificates.Required);

    static V1Secret SecretOf(OpenSslFiles files) =>
        new() { Data = Files.ToDictionary(name => name, name => File.ReadAllBytes(files.PathOf(name))) };

    /// <summary>The server takes the stored files, and both the scripts' client and the operator's get in.</summary>
    static async Task AssertWorksAsync(
        ServerProgram program, RedisServer server, OpenSslFiles place, TlsFiles stored, TlsSettings? settings = null)
    {
        foreach (var (name, text) in stored.ByName)
        {
            await File.WriteAllTextAsync(place.PathOf(name), text, TestContext.Current.CancellationToken);
        }

        var id = settings?.Certificate ?? stored.Newest!;
        string[] own = [place.PathOf($"tls-{id}.crt"), place.PathOf($"tls-{id}.key")];
        var port = await OfferAsync(server, [.. own, place.PathOf($"tls-{settings?.Authorities ?? id}.ca")]);
        Assert.True(await PingAsync(program, port!.Value, [.. own, place.PathOf(CredentialKeys.AllRoots.Name)]));

        var tls = new RedisTls(stored.AllRoots) { ServerName = Host, Certificate = stored.Find(id) };
        await using var connection = await RedisConnection.ConnectAsync(
            server.Endpoint with { Port = port.Value, Tls = tls },
            options: new() { ConnectTimeout = TimeSpan.FromSeconds(10), CommandTimeout = TimeSpan.FromSeconds(10) });
        Assert.Equal("PONG", await connection.ExecuteAsync(ServerCommands.Ping));
    }

    /// <returns>The port for TLS; null where the server refuses the files.</returns>
    static async Task<int?> OfferAsync(RedisServer server, string[] files)
    {
        await using var connection = await server.ConnectAsync();
        var port = FreePort.Find();
        var command = new RedisCommand(
            "CONFIG", "SET", "tls-cert-file", files[0], "tls-key-file", files[1], "tls-ca-cert-file", files[2],
            "tls-key-file-pass", "unknown", "tls-auth-clients", "yes", "tls-port", port);
        try
        {
            await connection.ExecuteAsync(command);
            return port;
        }
        catch (RedisServerException e) when (e.Message.Contains("TLS configuration", StringComparison.Ordinal))
        {
            return null;
        }
    }

    static async Task<bool> PingAsync(ServerProgram program, int port, string[] files)
    {
        string[] arguments =
            ["--tls", "--cert", files[0], "--key", files[1], "--cacert", files[2], "-p", $"{port}", "PING"];
        using var client = Process.Start(new ProcessStartInfo(program.Client[0], [.. program.Client.Skip(1), .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        return (await client.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken)).Trim() == "PONG";
    }
}
