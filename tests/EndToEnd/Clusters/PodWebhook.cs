using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Slotwise.Entities;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Clusters;

/// <summary>An admission webhook that changes the new Redis pods of one namespace.</summary>
/// <param name="patchOf">The JSON patch for a pod.</param>
/// <param name="sign">A text that every changed pod has.</param>
sealed class PodWebhook(KubernetesFixture kubernetes, string ns, Func<JsonNode, string> patchOf, string sign)
    : IAsyncDisposable
{
    WebApplication? _server;

    /// <summary>Whether it changes the namespace's Deployments instead, whenever they are written.</summary>
    public bool ChangesDeployments { get; init; }

    public async Task StartAsync()
    {
        Assert.SkipUnless(
            (await kubernetes.KubectlAsync("config", "current-context")).StartsWith("slotwise-", StringComparison.Ordinal), "the API server has to reach this machine");
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = authority.Issue([$"injector.{ns}.svc"]);
        var address = kubernetes.OwnAddress();
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options => options.Listen(address, 0, port => port.UseHttps(X509Certificate2.CreateFromPem(certificate, key))));
        _server = builder.Build();
        _server.Run(AnswerAsync);
        await _server.StartAsync();
        await kubernetes.ApplyAsync($$"""
            apiVersion: v1
            kind: Service
            metadata: {name: injector, namespace: {{ns}} }
            spec: {type: ExternalName, externalName: {{address}} }
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: MutatingWebhookConfiguration
            metadata: {name: {{ns}} }
            webhooks:
              - name: injector.slotwise.dev
                admissionReviewVersions: [v1]
                sideEffects: None
                rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
                namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ns}} } }
                objectSelector:
                  matchExpressions:
                    - {key: {{RedisClusterLabels.Cluster}}, operator: Exists}
                clientConfig:
                  caBundle: {{Convert.ToBase64String(Encoding.ASCII.GetBytes(authority.Root))}}
                  service: {name: injector, namespace: {{ns}}, port: {{new Uri(_server.Urls.Single()).Port}} }
            """);
        string[] trial = ["run", "trial", $"--labels={RedisClusterLabels.Cluster}=trial"];
        if (ChangesDeployments)
        {
            trial = ["create", "deployment", "trial"];
            await kubernetes.KubectlAsync("patch", "mutatingwebhookconfiguration", ns, """
                -p={"webhooks": [{"name": "injector.slotwise.dev", "objectSelector": null, "rules": [
                    {"apiGroups": ["apps"], "apiVersions": ["v1"], "resources": ["deployments"],
                     "operations": ["CREATE", "UPDATE"]}]}]}
                """);
        }

        await Eventually.SeenAsync("the webhook injects", TimeSpan.FromSeconds(60), async () =>
            await kubernetes.TryKubectlAsync(
                "", [.. trial, "-n", ns, "--image=redis:7.0", "--dry-run=server", "-ojson"]) is var made
            && made.Output.Contains(sign, StringComparison.Ordinal) ? null : $"{made}");
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await kubernetes.KubectlAsync("delete", "mutatingwebhookconfiguration", ns, "--ignore-not-found");
            await _server.DisposeAsync();
        }
    }

    async Task AnswerAsync(HttpContext context)
    {
        var request = (await JsonNode.ParseAsync(context.Request.Body))!["request"]!;
        var patch = patchOf(request["object"]!);
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync($$"""
            {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
             "response": {"uid": "{{request["uid"]}}", "allowed": true, "patchType": "JSONPatch", "patch": "{{Convert.ToBase64String(Encoding.UTF8.GetBytes(patch))}}"} }
            """);
    }
}
