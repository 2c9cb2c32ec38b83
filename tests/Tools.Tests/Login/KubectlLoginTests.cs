using static Slotwise.Tools.Tests.Login.LoginCase;

namespace Slotwise.Tools.Tests.Login;

/// <summary>kubectl and slotwise must reach the same server, as the same user, in the same namespace.</summary>
[Trait("Needs", "Linux")]
public sealed class KubectlLoginTests
{
    const string Aws = $"exec: {{apiVersion: {V1Beta1}, command: aws}}";
    const string Usual = "east, Bearer t, in default";

    // The claims are {"exp":4102444800}, which is in the year 2100.
    const string IdToken = "e30.eyJleHAiOjQxMDI0NDQ4MDB9.c2ln";

    static readonly Dictionary<string, (string Login, Action<LoginCase> Arrange)> Cases = new()
    {
        ["KUBECONFIG goes before the home directory"] = ("west, Bearer t, in default", c => c
            .Config().Config(cluster: c.Cluster("west"), file: "work/k").Set("KUBECONFIG", "k")),
        ["the options go before KUBECONFIG and the context"] = ("west, Bearer t, in given", c => c
            .Config(file: "work/a").Config(cluster: c.Cluster("west"), context: "namespace: shop", file: "work/b")
            .Set("KUBECONFIG", "a").Pass("--kubeconfig", "b", "-n", "given")),
        ["empty options and variables count as unset"] = (Usual, c => c
            .Config().Set("KUBECONFIG", "").Pass("--kubeconfig", "", "--context", "")),
        ["the first file decides an entry, without merging fields"] = ("east, Bearer first, in default", c => c
            .Write("work/empty", "")
            .Write("work/a/k", "{current-context: c, users: [{name: u, user: {tokenFile: token}}]}")
            .Write("work/a/token", "first\n").Write("work/token", "wrong")
            .Config("token: second, as: other", file: "work/b")
            .Write("work/c", "{current-context: x, contexts: [{name: c, context: {namespace: other}}]}")
            .Set("KUBECONFIG", "missing::empty:a/k:b:c:a/k")),
        ["a directory in KUBECONFIG is an error"] = (Refused, c => c.Config(file: "work/k").Set("KUBECONFIG", ".:k")),
        ["a missing home is not the current directory"] = (Refused, c => c
            .Config(file: "work/.kube/config").Pass("--context", "c")),
        ["only the first YAML document counts"] = (Usual, c => File.AppendAllText(
            c.Config().PathOf(HomeConfig), "\n---\ncurrent-context: other\n")),
        ["POD_NAMESPACE does not count outside a pod"] = (Usual, c => c.Config().Set("POD_NAMESPACE", "other")),

        ["a plugin in the current directory is ignored"] = ("east, Bearer path, in default", c => c
            .Config(Aws).Plugin("bin/aws", TokenStatus("path")).Plugin("work/aws", TokenStatus("checkout"))),
        ["a plugin that is only in the current directory does not run"] = (Refused, c => c
            .Config(Aws.Replace("aws", "login-plugin")).Plugin("work/login-plugin", TokenStatus("checkout"))),
        ["a plugin in a relative entry of PATH does not run"] = (Refused, c => c
            .Config(Aws).Plugin("work/aws", TokenStatus("checkout")).Set("PATH", $":{c.Variables["PATH"]}")),
        ["the lookup skips what cannot run, and the plugin's own PATH"] = (Usual, ArrangeDecoysInPath),
        ["a plugin's relative path starts at the kubeconfig"] = (Usual, c => c
            .Config(Aws.Replace("aws", "tools/aws"))
            .Plugin("home/.kube/tools/aws", TokenStatus("t")).Plugin("work/tools/aws", TokenStatus("checkout"))),
        ["a plugin gets the cluster and its extension"] = (Usual, c => c
            .Config(
                $"exec: {{apiVersion: {V1}, command: aws, args: ['', ~, 'a b'], interactiveMode: Never, "
                + "provideClusterInfo: true}",
                $"{c.Cluster()}, disable-compression: true, "
                + "extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: a}}]")
            .Plugin("bin/aws", TokenStatus("t"), V1)),
        ["a plugin may print empty certificate fields"] = (Usual, c => c
            .Config(Aws).Plugin("bin/aws", """ "token":"t","clientCertificateData":"","clientKeyData":"" """)),
        ["a plugin may print a chain and a token"] = ("east, CN=plugin, Bearer t, in default", c => c
            .Config(Aws).Plugin("bin/aws", $"{CertificateStatus("plugin")},{TokenStatus("t")}")),
        ["a plugin may print YAML, and leave out the kind"] = (Usual, c => c
            .Config($"exec: {{apiVersion: {V1Beta1}, command: cat, args: [answer]}}")
            .Write("work/answer", $"apiVersion: {V1Beta1}\nstatus:\n  token: t\n")),
        ["a plugin must answer in its version"] = (Refused, c => c.Config(Aws).Plugin("bin/aws", TokenStatus("t"), V1)),

        ["the whole client chain is sent"] = ("east, CN=me, in default", c => c.Config(Certificate("me", true))),
        ["a certificate goes before a plugin"] = ("east, CN=me, in default", c => c
            .Config($"{Certificate("me")}, {Aws}").Plugin("bin/aws", TokenStatus("plugin"))),
        ["a token goes before a plugin"] = (Usual, c => c
            .Config($"token: t, {Aws}").Plugin("bin/aws", CertificateStatus("plugin"))),
        ["a password goes before a plugin"] = ($"east, Basic {Base64("me:pw")}, in default", c => c
            .Config($"username: me, password: pw, {Aws}").Plugin("bin/aws", TokenStatus("plugin"))),
        ["a token file goes before a token, and with a chain"] = ("east, CN=me, Bearer file, in default", c => c
            .Config($"token: t, tokenFile: token, {Certificate("me", true)}").Write("home/.kube/token", "file\n")),
        ["a token stands in for a missing token file"] = (Usual, c => c.Config("token: t, tokenFile: missing")),
        ["an OIDC token is sent with the certificate"] = ($"east, CN=me, Bearer {IdToken}, in default", c => c.Config(
            $"{Certificate("me", true)}, auth-provider: {{name: oidc, config: "
            + $"{{client-id: a, idp-issuer-url: 'https://{c.Host("west")}', id-token: {IdToken}}}}}")),
        ["a key without a certificate is ignored"] = (Usual, c => c.Config("token: t, client-key: missing")),

        ["impersonation takes a UID, a group and extras"] = (
            "east, Bearer t, extra-example.com/a b%=x, group=a, b, uid=7, user=jürgen, in default",
            c => c.Config("token: t, as: jürgen, as-uid: '7', as-groups: ['a, b'], "
                + "as-user-extra: {example.com/a b%: [x]}")),
        ["each group and extra value has its own header in HTTP/1.1"] = (
            "http1, Bearer t, extra-scopes=a|b, group=dev|öps, user=her, in default",
            c => c.Config(
                "token: t, as: her, as-groups: [dev, öps], as-user-extra: {scopes: [a, b]}", c.Cluster("http1"))),
        ["several groups also reach a server that offers HTTP/2"] = (
            "east, Bearer t, group=dev|ops, user=her, in default",
            c => c.Config("token: t, as: her, as-groups: [dev, ops]")),
        ["groups without a user are an error"] = (Refused, c => c.Config("token: t, as-groups: [dev]")),

        ["plain HTTP carries impersonation, but no credentials"] = ("plain, user=her, in default", c => c
            .Config("token: t, as: her", $"server: 'http://{c.Host("plain")}'")),
        ["a server without a scheme is plain HTTP, and runs no plugin"] = ("plain, in default", c => c
            .Config(Aws, $"server: '{c.Host("plain")}', {Trust}").Plugin("bin/aws", TokenStatus("plugin"))),
        ["a server's path is cleaned"] = ("east/k8s/c-1, Bearer t, in default", c => c
            .Config(cluster: c.Cluster(path: "//k8s/./c-1/?a=b#c"))),
        ["a password in the address goes before a token"] = ($"east, CN=me, Basic {Base64("a:p@")}, in default", c => c
            .Config($"token: t, {Certificate("me")}", c.Cluster().Replace("https://", "https://a:p%40@"))),
        ["a certificate for another name is refused"] = (Refused, c => c
            .Config(cluster: $"{c.Cluster()}, tls-server-name: other.localhost")),
        ["proxy-url goes before NO_PROXY"] = ("tunneled, Bearer t, in default", c => c
            .Config(cluster: $"{c.Cluster()}, proxy-url: 'http://{LoginServers.ProxyUser}@{c.Host("proxy")}'")
            .Set("NO_PROXY", "*")),
        ["HTTPS_PROXY applies to a name"] = ("tunneled, SNI=api.localhost, Bearer t, in default", c => c
            .Config(cluster: c.Cluster().Replace("127.0.0.1", "api.localhost"))
            .Set("https_proxy", $"{LoginServers.ProxyUser}@{c.Host("proxy")}")),
    };

    /// <summary>The deliberate differences, which docs/cli.md lists.</summary>
    static readonly Dictionary<string, (string Kubectl, string Slotwise, Action<LoginCase> Arrange)> Differences = new()
    {
        ["no server is configured"] = ("plain/fallback, in default", Refused, c => c.Write(HomeConfig, "")),
        ["the user has no credentials"] = (Refused, "east, in default", c => c.Config(user: "")),
        ["the user has a token and a password"] = (Refused, Usual, c => c.Config("token: t, username: me")),
        ["a certificate is given as data and as a file"] = (Refused, Usual, c => c
            .Config(cluster: $"{c.Cluster()}, certificate-authority: ca").Write("home/.kube/ca", Authority)),
        ["a v1 plugin has no interactiveMode"] = (Refused, Usual, c => c
            .Config(Aws.Replace(V1Beta1, V1)).Plugin("bin/aws", TokenStatus("t"), V1)),
        ["a YAML key is repeated"] = (Usual, Refused, c => c.Config("token: old, token: t")),
        ["an entry has no name"] = (Usual, Refused, c => c
            .Config(file: "work/a").Write("work/b", "users: [{user: {}}]").Set("KUBECONFIG", "a:b")),
        ["two entries of a file have one name"] = (Refused, Usual, c => c.Config("token: t}}, {name: u, user: {")),
    };

    public static TheoryData<string> CaseNames => [.. Cases.Keys];

    public static TheoryData<string> DifferenceNames => [.. Differences.Keys];

    [Theory]
    [MemberData(nameof(CaseNames))]
    public async Task Both_log_in_alike(string name)
    {
        await using var login = await StartAsync();
        Cases[name].Arrange(login);

        await login.AssertSameAsync(Cases[name].Login);
    }

    [Theory]
    [MemberData(nameof(DifferenceNames))]
    public async Task They_differ_as_documented_when(string name)
    {
        await using var login = await StartAsync();
        Differences[name].Arrange(login);

        await login.AssertLoginsAsync(Differences[name].Kubectl, Differences[name].Slotwise);
    }

    static void ArrangeDecoysInPath(LoginCase c)
    {
        var variable = $"{{name: PATH, value: '{c.PathOf("own")}:/usr/bin:/bin'}}";
        c.Config($"exec: {{apiVersion: {V1Beta1}, command: aws, env: [{variable}]}}")
            .Plugin("bin/aws", TokenStatus("t")).Plugin("own/aws", TokenStatus("own"))
            .Write("text/aws", "").Write("folder/aws/file", "").Write("link/file", "")
            .Set("PATH", $"{c.PathOf("text")}:{c.PathOf("folder")}:{c.PathOf("link")}:{c.Variables["PATH"]}");
        File.CreateSymbolicLink(c.PathOf("link/aws"), "missing");
    }
}
