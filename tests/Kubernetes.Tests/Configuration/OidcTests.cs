using System.Buffers.Text;
using System.Text;
using Microsoft.AspNetCore.Http;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Tests.Fakes;
using Slotwise.Testing;

namespace Slotwise.Kubernetes.Tests.Configuration;

/// <summary>A kubeconfig with <c>auth-provider: {name: oidc}</c>, and an issuer that takes each refresh-token once.</summary>
public sealed class OidcTests : IAsyncLifetime
{
    readonly string _directory = Directory.CreateTempSubdirectory("oidc-").FullName;
    readonly FakeTimeProvider _time = new();
    readonly StringWriter _messages = new();
    readonly List<string> _refreshes = [];
    ApiServer _issuer = null!;
    bool _takesSecretInForm;

    string Kubeconfig => Path.Combine(_directory, "config");

    public async ValueTask InitializeAsync()
    {
        _issuer = await ApiServer.StartAsync(TestCertificates.Loopback);
        _issuer.Answer = AnswerAsync;
        await File.WriteAllTextAsync(Path.Combine(_directory, "ca.crt"), TestCertificates.Authority.ExportCertificatePem());
    }

    public async ValueTask DisposeAsync()
    {
        await _issuer.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task An_id_token_is_used_until_it_expires_and_then_renewed_and_written_back()
    {
        var first = Token(minutes: 10, "first");
        var source = Load($"id-token: {first}, refresh-token: \"refresh-0\", client-secret: 's/1'");

        Assert.Equal($"Bearer {first}", await HeaderAsync(source));
        _time.Advance(TimeSpan.FromSeconds((9 * 60) + 49));
        Assert.Equal($"Bearer {first}", await HeaderAsync(source));
        Assert.Empty(_issuer.Requests);

        _time.Advance(TimeSpan.FromSeconds(1));
        var second = Token(minutes: 60, "renewed-1");
        var before = await File.ReadAllTextAsync(Kubeconfig);
        Assert.Equal(Enumerable.Repeat($"Bearer {second}", 5), await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => HeaderAsync(source))));
        Assert.Equal(["Basic bWU6cyUyRjE= grant_type=refresh_token refresh_token=refresh-0"], _refreshes);
        Assert.Equal(before.Replace(first, second, StringComparison.Ordinal).Replace("refresh-0", "refresh-1", StringComparison.Ordinal), await File.ReadAllTextAsync(Kubeconfig));

        _time.Advance(TimeSpan.FromMinutes(60));
        var third = Token(minutes: 60, "renewed-2");
        Assert.Equal($"Bearer {third}", await HeaderAsync(source));
        Assert.Equal($"Bearer {third}", await HeaderAsync(Read()));
        Assert.Equal(2, _refreshes.Count);
        Assert.Equal("", _messages.ToString());
    }

    [Theory]
    [InlineData("", " client_id=me grant_type=refresh_token refresh_token=refresh-0")]
    [InlineData(", client-secret: s", " client_id=me client_secret=s grant_type=refresh_token refresh_token=refresh-0")]
    public async Task An_issuer_that_reads_only_the_form_is_told_there(string secret, string refresh)
    {
        _takesSecretInForm = true;

        Assert.Equal($"Bearer {Token(60, "renewed-1")}", await HeaderAsync(Load($"refresh-token: refresh-0{secret}")));

        Assert.Equal(refresh, _refreshes[^1]);
    }

    [Fact]
    public async Task Kubectls_lock_on_the_kubeconfig_is_waited_for()
    {
        await File.WriteAllTextAsync(Kubeconfig + ".lock", "");
        var login = HeaderAsync(Load("refresh-token: refresh-0"));
        while (_refreshes.Count == 0)
        {
            await Task.Delay(10);
        }

        File.Delete(Kubeconfig + ".lock");
        while (!login.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(50));
            await Task.Delay(10);
        }

        await login;
        Assert.Contains("refresh-1", await File.ReadAllTextAsync(Kubeconfig));
        Assert.False(File.Exists(Kubeconfig + ".lock"));
    }

    [Fact]
    public async Task A_person_is_told_when_the_new_refresh_token_could_not_be_written()
    {
        Directory.CreateDirectory(Kubeconfig + ".lock");

        Assert.Equal($"Bearer {Token(60, "renewed-1")}", await HeaderAsync(Load("refresh-token: refresh-0")));

        Assert.Equal($"kubeconfig {Kubeconfig}: users[me].user.auth-provider.config.refresh-token is used up, and the new one could not be written there; kubectl will need a new login\n", _messages.ToString());
    }

    [Theory]
    [InlineData("id-token: EXPIRED", "id-token has expired, and there is no refresh-token to renew it; log in again")]
    [InlineData("id-token: secret", "id-token is not a JSON Web Token; log in again")]
    [InlineData("id-token: a.secret.c", "id-token is not a JSON Web Token; log in again")]
    [InlineData("refresh-token: secret", "refresh-token was refused by ISSUERtoken (400 invalid_grant it was used before); log in again")]
    public async Task A_login_that_fails_is_one_clear_line(string tokens, string message)
    {
        var source = Load(tokens.Replace("EXPIRED", Token(minutes: 0, "old"), StringComparison.Ordinal));

        var exception = await Assert.ThrowsAsync<KubernetesConfigurationException>(() => HeaderAsync(source));

        Assert.Equal($"kubeconfig {Kubeconfig}: users[me].user.auth-provider.config.{message.Replace("ISSUER", _issuer.Address.AbsoluteUri, StringComparison.Ordinal)}", exception.Message);
    }

    [Fact]
    public async Task An_issuer_that_is_away_is_named()
    {
        var source = Load("refresh-token: refresh-0");
        var address = _issuer.Address;
        await _issuer.DisposeAsync();

        var exception = await Assert.ThrowsAsync<KubernetesConfigurationException>(() => HeaderAsync(source));

        Assert.StartsWith($"kubeconfig {Kubeconfig}: users[me].user.auth-provider.config.idp-issuer-url cannot be asked for a new id-token: {address}.well-known/openid-configuration: ", exception.Message);
    }

    static async Task<string?> HeaderAsync(ICredentialSource source) => (await source.GetAsync(default)).Authorization;

    /// <summary>Gives <c>renewed-N</c> and <c>refresh-N</c> for <c>refresh-(N-1)</c>.</summary>
    async Task AnswerAsync(HttpContext context)
    {
        if (context.Request.Path == "/.well-known/openid-configuration")
        {
            await context.JsonAsync($$"""{"issuer":"{{_issuer.Address}}","token_endpoint":"{{_issuer.Address}}token"}""");
            return;
        }

        var form = await context.Request.ReadFormAsync();
        var header = context.Request.Headers.Authorization.ToString();
        if (_takesSecretInForm && header.Length > 0)
        {
            await context.JsonAsync("""{"error":"invalid_client"}""", 401);
            return;
        }

        var next = _refreshes.Count + 1;
        if (form["refresh_token"] != $"refresh-{next - 1}")
        {
            await context.JsonAsync("""{"error":"invalid_grant","error_description":"it was used\nbefore"}""", 400);
            return;
        }

        _refreshes.Add($"{header} {string.Join(" ", form.OrderBy(field => field.Key, StringComparer.Ordinal).Select(field => $"{field.Key}={field.Value}"))}");
        await context.JsonAsync($$"""{"id_token":"{{Token(60, $"renewed-{next}")}}","refresh_token":"refresh-{{next}}","token_type":"Bearer"}""");
    }

    string Token(int minutes, string name)
    {
        var expiry = _time.GetUtcNow().AddMinutes(minutes).ToUnixTimeSeconds();
        return string.Join('.', new[] { "{}", $$"""{"sub":"{{name}}","exp":{{expiry}}}""", "signature" }.Select(part => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part))));
    }

    ICredentialSource Load(string tokens)
    {
        File.WriteAllText(Kubeconfig, """
            current-context: here # a comment that stays
            contexts: [{name: here, context: {cluster: east, user: me}}]
            clusters: [{name: east, cluster: {server: "https://10.0.0.1:6443"}}]
            users: [{name: me, user: {auth-provider: {name: oidc, config: {idp-issuer-url: ISSUER, idp-certificate-authority: ca.crt, client-id: me, TOKENS}}}}]
            """.Replace("ISSUER", _issuer.Address.AbsoluteUri, StringComparison.Ordinal).Replace("TOKENS", tokens, StringComparison.Ordinal));
        return Read();
    }

    ICredentialSource Read() =>
        KubernetesConfiguration.Load(Kubeconfig, null, new ConfigurationSources(_ => null, "", "", new LoginTerminal(HasInput: false, HasOutput: false, _messages), _time)).Credentials;
}
