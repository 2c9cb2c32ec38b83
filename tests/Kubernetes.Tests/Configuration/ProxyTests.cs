using System.Net;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Tests.Fakes;
using Slotwise.Testing;

namespace Slotwise.Kubernetes.Tests.Configuration;

public sealed class ProxyTests
{
    /// <summary>The cases of golang.org/x/net/http/httpproxy and some of our own.</summary>
    [Theory]
    [InlineData("10.0.0.0/8", "https://10.1.2.3:6443", true)]
    [InlineData("10.0.0.5/8", "https://10.1.2.3:6443", true)]
    [InlineData("10.0.0.0/30", "https://10.0.0.4", false)]
    [InlineData("0.0.0.0/0", "https://10.0.0.4", true)]
    [InlineData("10.0.0.0/8", "https://10.example.com", false)]
    [InlineData("2002:db8:a::45/64", "https://[2002:db8:a::123]", true)]
    [InlineData("2002:db8:a::45/64", "https://[2002:db8:a:1::123]", false)]
    [InlineData("10.0.0.0/8", "https://[2002:db8:a::123]", false)]
    [InlineData("10.0.0.0/33, 10.0.0.0/-1, /, :1, ., ,", "https://10.0.0.1", false)]
    [InlineData("192.168.1.1", "https://192.168.1.1:6443", true)]
    [InlineData("192.168.1.1", "https://192.168.1.10:6443", false)]
    [InlineData("192.168.1.1:6443", "https://192.168.1.1:6443", true)]
    [InlineData("192.168.1.1:443", "https://192.168.1.1:6443", false)]
    [InlineData("2001:db8::52:0:1", "https://[2001:db8::52:0:1]:6443", true)]
    [InlineData("[2001:db8::52:0:1]:443", "https://[2001:db8::52:0:1]", true)]
    [InlineData("[2001:db8::52:0:1]:443", "https://[2001:db8::52:0:1]:6443", false)]
    [InlineData("example.com", "https://example.com", true)]
    [InlineData("Example.com", "https://api.EXAMPLE.com:6443", true)]
    [InlineData("example.com:443", "https://api.example.com", true)]
    [InlineData("example.com:443", "https://api.example.com:6443", false)]
    [InlineData("ample.com", "https://example.com", false)]
    [InlineData(".example.com", "https://example.com", false)]
    [InlineData(".example.com", "https://api.example.com", true)]
    [InlineData("*.example.com", "https://api.example.com", true)]
    [InlineData("*.example.com", "https://example.com", false)]
    [InlineData("a.com, 10.0.0.0/8 ,b.com", "https://10.1.2.3", true)]
    [InlineData("a.com,*", "https://example.com", true)]
    [InlineData("", "https://example.com", false)]
    [InlineData("", "https://localhost:6443", true)]
    [InlineData("", "https://127.0.0.2:6443", true)]
    public void No_proxy_is_understood_as_go_does(string exceptions, string server, bool isDirect)
    {
        Assert.Equal(isDirect, For(server, ("HTTPS_PROXY", "http://proxy"), ("NO_PROXY", exceptions)) is null);
        Assert.Equal(isDirect, For(server, ("https_proxy", "http://proxy"), ("no_proxy", exceptions)) is null);
    }

    [Theory]
    [InlineData("HTTPS_PROXY", "proxy.example:3128", "https://a", "http://proxy.example:3128/")]
    [InlineData("HTTPS_PROXY", "localhost", "https://a", "http://localhost/")]
    [InlineData("HTTPS_PROXY", "https://proxy.example", "https://a", "https://proxy.example/")]
    [InlineData("HTTPS_PROXY", "socks5://proxy.example:1080", "https://a", "socks5://proxy.example:1080/")]
    [InlineData("HTTP_PROXY", "proxy.example", "https://a", null)]
    [InlineData("HTTP_PROXY", "proxy.example", "http://a", "http://proxy.example/")]
    public void The_variable_of_the_servers_scheme_counts(string name, string value, string server, string? proxy) =>
        Assert.Equal(proxy, For(server, (name, value))?.GetProxy(new Uri(server))?.AbsoluteUri);

    [Fact]
    public void A_variable_that_names_no_proxy_is_an_error_without_its_password()
    {
        var exception = Assert.Throws<KubernetesConfigurationException>(() => For("https://a", ("HTTPS_PROXY", "ftp://me:secret@proxy")));

        Assert.Equal("HTTPS_PROXY is not an address such as http://10.0.0.1:3128, https://... or socks5://...", exception.Message);
    }

    /// <summary>The name of the server is known to the proxy alone.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Requests_go_through_the_proxy_with_its_user(bool byKubeconfig)
    {
        await using var proxy = await ApiServer.StartAsync();
        var header = "";
        proxy.Answer = context =>
        {
            header = context.Request.Headers.ProxyAuthorization.ToString();
            context.Response.Headers.ProxyAuthenticate = "Basic realm=\"proxy\"";
            return context.JsonAsync($$"""{"gitVersion":"{{context.Request.Host}}"}""", header.Length == 0 ? 407 : 200);
        };
        var address = $"http://me:p%40ss@{proxy.Address.Authority}";
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, """
                current-context: a
                contexts: [{name: a, context: {cluster: c}}]
                clusters: [{name: c, cluster: {server: "http://api.test", proxy-url: PROXY}}]
                """.Replace("PROXY", byKubeconfig ? address : "", StringComparison.Ordinal));
            var places = new ConfigurationSources(name => !byKubeconfig && name == "HTTP_PROXY" ? address : null, "", "", new LoginTerminal(false, false, TextWriter.Null), new FakeTimeProvider());
            using var client = new KubernetesApi(KubernetesConfiguration.Load(file, null, places), TimeProvider.System);

            Assert.Equal("api.test", (await client.GetVersionAsync(CancellationToken.None)).GitVersion);
            Assert.Equal("Basic bWU6cEBzcw==", header);
        }
        finally
        {
            File.Delete(file);
        }
    }

    static IWebProxy? For(string server, params (string Name, string Value)[] variables) =>
        EnvironmentProxy.For(new Uri(server), name => variables.FirstOrDefault(variable => variable.Name == name).Value);
}
