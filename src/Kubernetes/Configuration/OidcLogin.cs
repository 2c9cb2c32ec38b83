using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// Implements <c>auth-provider: {name: oidc}</c> like client-go: uses the kubeconfig's id-token, and refreshes it when
/// it expires. New tokens are written back for kubectl, as many issuers accept a refresh-token only once.
/// </summary>
sealed class OidcLogin
{
    /// <summary>How much earlier an OIDC id-token counts as expired, as the API server's clock may be ahead.</summary>
    static readonly TimeSpan ClockSkew = TimeSpan.FromSeconds(10);

    static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    readonly KubeconfigSection _config;
    readonly ConfigurationSources _sources;
    readonly Credential _clientCertificate;
    readonly Uri _issuer;
    readonly string _clientId;
    readonly X509Certificate2Collection? _authorities;
    string? _idToken;
    string? _refreshToken;

    public OidcLogin(KubeconfigSection config, Credential clientCertificate, ConfigurationSources sources)
    {
        _config = config;
        _sources = sources;
        _clientCertificate = clientCertificate;
        var issuer = config.Text("idp-issuer-url") ?? throw config.Invalid("idp-issuer-url", "is not set");
        _issuer = Uri.TryCreate(issuer.TrimEnd('/') + "/.well-known/openid-configuration", UriKind.Absolute, out var address) && address.Scheme is "https" or "http"
            ? address
            : throw config.Invalid(
                "idp-issuer-url", $"\"{issuer}\" is not an address such as https://accounts.example.com");
        _clientId = config.Text("client-id") ?? throw config.Invalid("client-id", "is not set");
        _authorities = config.Pem("idp-certificate-authority-data", "idp-certificate-authority") is { } pem ? PemCertificates.ReadAuthorities(pem.Pem, pem.Origin) : null;
        _idToken = config.Text("id-token");
        _refreshToken = config.Text("refresh-token");
    }

    public async Task<(Credential Credential, DateTimeOffset? Expires)> RunAsync()
    {
        if (_idToken is null || ExpiryOf(_idToken) <= _sources.Time.GetUtcNow())
        {
            await RefreshAsync();
        }

        return (_clientCertificate with { Authorization = $"Bearer {_idToken}" }, ExpiryOf(_idToken!));
    }

    async Task RefreshAsync()
    {
        var refreshToken = _refreshToken ?? throw _config.Invalid(
            "id-token", "has expired, and there is no refresh-token to renew it; log in again");
        var discovery = await SendAsync(new HttpRequestMessage(HttpMethod.Get, _issuer));
        if (!Uri.TryCreate(discovery.Answer?["token_endpoint"]?.ToString(), UriKind.Absolute, out var endpoint))
        {
            throw _config.Invalid("idp-issuer-url", $"names no token endpoint: {_issuer} answered {discovery.Status}");
        }

        var secret = _config.Text("client-secret");
        var (status, answer) = await SendAsync(
            RefreshRequest(endpoint, refreshToken, secret, secretInHeader: secret is not null));
        if (status is 400 or 401 && secret is not null)
        {
            // Some OIDC issuers accept the client secret only in the request body, so retry that way.
            (status, answer) = await SendAsync(RefreshRequest(endpoint, refreshToken, secret, secretInHeader: false));
        }

        if (status != 200)
        {
            throw _config.Invalid(
                "refresh-token",
                $"was refused by {endpoint} ({status} {answer?["error"]} {answer?["error_description"]}); log in again"
                    .ReplaceLineEndings(" "));
        }

        var old = (_idToken, refreshToken);
        _idToken = answer?["id_token"]?.ToString()
            ?? throw _config.Invalid(
                "refresh-token",
                $"gives no id_token at {endpoint}: the login did not ask for the scope openid, "
                + "or the issuer does not renew it; log in again");
        _refreshToken = answer["refresh_token"]?.ToString() is { Length: > 0 } next ? next : refreshToken;
        await SaveTokensAsync(old.refreshToken, old._idToken);
    }

    HttpRequestMessage RefreshRequest(Uri endpoint, string refreshToken, string? secret, bool secretInHeader)
    {
        var form = new SortedDictionary<string, string> { ["grant_type"] = "refresh_token", ["refresh_token"] = refreshToken };
        var request = new HttpRequestMessage(HttpMethod.Post, endpoint);
        if (secretInHeader)
        {
            var user = $"{Uri.EscapeDataString(_clientId)}:{Uri.EscapeDataString(secret ?? "")}";
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(user)));
        }
        else
        {
            form["client_id"] = _clientId;
            if (secret is not null)
            {
                form["client_secret"] = secret;
            }
        }

        request.Content = new FormUrlEncodedContent(form);
        return request;
    }

    async Task<(int Status, JsonObject? Answer)> SendAsync(HttpRequestMessage request)
    {
        using (request)
        {
            var address = request.RequestUri!;
            var connection = new KubernetesConfiguration
            {
                Server = address,
                CertificateAuthorities = _authorities,
                Proxy = EnvironmentProxy.For(address, _sources.Variable),
                Credentials = new StaticCredentials(Credential.None),
            };
            using var handler = new SocketsHttpHandler();
            ServerConnection.Configure(handler, connection, Credential.None);
            using var http = new HttpClient(handler) { Timeout = RequestTimeout };
            try
            {
                using var response = await http.SendAsync(request);
                return ((int)response.StatusCode, TryParse(await response.Content.ReadAsStringAsync()));
            }
            catch (Exception exception) when (exception is HttpRequestException or IOException or OperationCanceledException)
            {
                throw _config.Invalid(
                    "idp-issuer-url",
                    $"cannot be asked for a new id-token: {address}: {exception.GetBaseException().Message}");
            }
        }
    }

    async Task SaveTokensAsync(string oldRefreshToken, string? oldIdToken)
    {
        var isSaved = await KubeconfigTokens.TryReplaceAsync(
            _config.File, oldRefreshToken, _refreshToken!, _sources.Time);
        if (oldIdToken is not null)
        {
            await KubeconfigTokens.TryReplaceAsync(_config.File, oldIdToken, _idToken!, _sources.Time);
        }

        if (!isSaved)
        {
            var lost = _config.Invalid(
                "refresh-token",
                "is used up, and the new one could not be written there; kubectl will need a new login");
            await _sources.Terminal.Messages.WriteLineAsync(lost.Message);
        }
    }

    DateTimeOffset ExpiryOf(string idToken)
    {
        var claims = idToken.Split('.') is [_, var payload, _] && Base64Url.IsValid(payload) ? TryParse(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(payload))) : null;
        return claims is null
            ? throw _config.Invalid("id-token", "is not a JSON Web Token; log in again")
            : DateTimeOffset.FromUnixTimeSeconds(
                claims["exp"]?.GetValueKind() == JsonValueKind.Number ? (long)claims["exp"]!.GetValue<double>() : 0)
            - ClockSkew;
    }

    static JsonObject? TryParse(string text)
    {
        try
        {
            return JsonNode.Parse(text) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
