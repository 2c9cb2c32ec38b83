using System.Text.Json;
using System.Text.RegularExpressions;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Tests.Plan;

public sealed partial class SpecReferencesTests
{
    /// <summary>Text fields that look like references, and that plan does not check.</summary>
    static readonly string[] NoReferences =
    [
        // These name no object of Kubernetes.
        "spec.users.name", "spec.backup.job.env.name", "spec.restoreFrom.job.env.name", "spec.follow.env.name",
        "spec.access.hostname", "spec.access.loadBalancerClass",
        "spec.follow.tls.serverName", "spec.follow.sentinel.masterName", "spec.restoreFrom.cluster",

        // An issuer can be of any kind, and only cert-manager can look it up.
        "spec.tls.certManager.name",

        // Only the keys of Secrets are checked.
        "spec.backup.job.env.valueFrom.configMapKeyRef.key", "spec.restoreFrom.job.env.valueFrom.configMapKeyRef.key",
        "spec.follow.env.valueFrom.configMapKeyRef.key",
    ];

    [Fact]
    public void Every_field_that_names_an_object_or_its_key_is_checked()
    {
        var texts = new List<string>();
        var spec = (RedisClusterSpec)Fill(typeof(RedisClusterSpec), "spec", texts)!;
        spec = spec with { Auth = spec.Auth! with { Enabled = true }, Tls = spec.Tls! with { CertManager = null } };

        var covered = ReferencesOf(spec).SelectMany(reference => new[] { reference.Name, reference.Key });

        Assert.Contains("spec.backup.store.volume.claimName", texts);
        Assert.Equal(NoReferences.Order(), texts.Where(path => Reference().IsMatch(path)).Except(covered).Order());
    }

    [Theory]
    [InlineData("'volumes':[{'secret':{'secretName':'a'}}]", "Secret/a")]
    [InlineData("'volumes':[{'secret':{'secretName':'a','optional':true}}]", "")]
    [InlineData("'volumes':[{'projected':{'sources':[{'secret':{'name':'a','items':[{'key':'k'}]}}]}}]", "Secret/a k")]
    [InlineData("'volumes':[{'persistentVolumeClaim':{'claimName':'a'}}]", "PersistentVolumeClaim/a")]
    [InlineData("'volumes':[{'configMap':{'name':'a'}}]", "ConfigMap/a")]
    [InlineData("'containers':[{'env':[{'valueFrom':{'secretKeyRef':{'name':'a','key':'k'}}}]}]", "Secret/a k")]
    [InlineData("'initContainers':[{'envFrom':[{'secretRef':{'name':'a'}}]}]", "Secret/a")]
    [InlineData("'containers':[{'envFrom':[{'secretRef':{'name':'orders-binding'}}]}]", "")]
    [InlineData("'imagePullSecrets':[{'name':'a'}]", "Secret/a")]
    [InlineData("'serviceAccountName':'a'", "ServiceAccount/a")]
    [InlineData("'priorityClassName':'a'", "PriorityClass/a")]
    [InlineData("'runtimeClassName':'a'", "RuntimeClass/a")]
    [InlineData("'runtimeClassName':5,'volumes':[null,{'secret':{'secretName':[],'items':[1]}}]", "")]
    public void The_pod_template_is_searched(string fields, string expected)
    {
        var template = JsonElement.Parse($"{{'spec':{{{fields}}}}}".Replace('\'', '"'));

        var references = ReferencesOf(new() { Shards = 1, Image = "redis:7.0", PodTemplate = template });

        Assert.Equal(expected, string.Join(", ", references.Select(one => $"{one.Target} {one.Key}".TrimEnd())));
    }

    static IReadOnlyList<SpecReference> ReferencesOf(RedisClusterSpec spec) =>
        SpecReferences.Of(new RedisCluster { Metadata = new() { Name = "orders" }, Spec = spec });

    /// <summary>Builds a value in which every text field holds its own path, and collects these paths.</summary>
    static object? Fill(Type type, string path, List<string> texts)
    {
        if (type == typeof(string))
        {
            texts.Add(path);
            return path;
        }

        if (SpecFields.ItemOf(type) is { } itemType && Fill(itemType, path, texts) is { } item)
        {
            var list = Array.CreateInstance(itemType, 1);
            list.SetValue(item, 0);
            return list;
        }

        if (!SpecFields.IsOwnRecord(type) && type != typeof(V1KeySelector))
        {
            return null;
        }

        var record = Activator.CreateInstance(type);
        foreach (var (name, property) in SpecFields.Of(type))
        {
            if (Fill(property.PropertyType, $"{path}.{name}", texts) is { } value)
            {
                property.SetValue(record, value);
            }
        }

        return record;
    }

    [GeneratedRegex(@"secret|claim|class|account|configmap|(name|key|ref|cluster|backup)$", RegexOptions.IgnoreCase)]
    private static partial Regex Reference();
}
