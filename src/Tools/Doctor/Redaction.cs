using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.Entities.Validation;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Doctor;

/// <summary>
/// Keeps secrets out of a bundle in two ways. Fields that often hold secrets are always hidden. The values of those
/// fields in the resource, and of the cluster's Secrets, are also hidden wherever else they appear, as in a message
/// that quotes them.
/// </summary>
sealed partial class Redaction
{
    const string Hidden = DirectiveSecrets.Hidden;

    /// <summary>
    /// The length from which a secret value is redacted wherever it occurs. A shorter one is redacted only as a
    /// separate word, and only if it comes from a Secret.
    /// </summary>
    const int MinDistinctiveLength = 6;

    /// <summary>The secret values to redact from a support bundle, longest first, as one may contain another.</summary>
    readonly List<string> _secrets;

    public Redaction(ClusterObservation seen)
    {
        var written = new List<string>();
        HideFields(JsonSerializer.SerializeToNode(seen.Cluster, RedisCluster.JsonTypeInfo)!["spec"], written.Add);
        var stored =
            from secret in SecretsOf(seen)
            from entry in secret.Data?.AsEnumerable() ?? []
            where entry.Key != "username"
            where !BindingSecret.IsBindingSecret(secret.Metadata, seen.Key.Name)
                || seen.ReferencedSecrets.ContainsKey(secret.Metadata.Name!)
                || entry.Key is "password" or "uri"
            let text = Encoding.UTF8.GetString(entry.Value).Trim()
            from form in (string[])[text, Convert.ToBase64String(entry.Value), .. text.Split('\n').Where(line => line.Length >= 32)]
            select form;
        var quotable = written.Where(
            text => text.Length >= MinDistinctiveLength && text != seen.Key.Name && text != seen.Key.Namespace);
        _secrets = [.. stored.Concat(quotable).Where(text => text.Length > 0).Distinct().OrderByDescending(text => text.Length)];
    }

    public static IEnumerable<V1Secret> SecretsOf(ClusterObservation seen) =>
        seen.Objects.Secrets.Concat(seen.ReferencedSecrets.Values.OfType<V1Secret>());

    public string OfText(string text)
    {
        text = KeyText.RedactNames(text, "the cluster's status");
        text = LogTail().Replace(HashOrKey().Replace(text, Hidden), Hidden);
        foreach (var secret in _secrets)
        {
            text = secret.Length >= MinDistinctiveLength
                ? text.Replace(secret, Hidden, StringComparison.Ordinal)
                : Regex.Replace(text, $@"(?<!\w){Regex.Escape(secret)}(?!\w)", Hidden);
        }

        return text;
    }

    /// <summary>Redacts the object in place, before YAML serialization can escape characters of a password.</summary>
    public JsonNode OfObject(JsonNode obj)
    {
        HideFields(obj, _ => { });
        if ((string?)obj["kind"] == "ConfigMap")
        {
            Change(obj["data"], (file, text) => file.EndsWith(".conf", StringComparison.Ordinal) ? OfConfigFile(text) : $"({text.Length} characters)");
        }

        Change(obj, (_, text) => OfText(text));
        return obj;
    }

    static void HideFields(JsonNode? node, Action<string> onHidden)
    {
        foreach (var item in node as JsonArray ?? [])
        {
            HideFields(item, onHidden);
        }

        foreach (var (field, value) in (node as JsonObject)?.ToList() ?? [])
        {
            switch (field)
            {
                case "annotations" or "podAnnotations":
                    // Hide all foreign annotations, and ours that hold JSON: those contain Redis settings, ACL rules or
                    // an entire StatefulSet, any of which may have secrets.
                    Hide(value, (name, text) => !name.StartsWith(ClusterMetadata.AnnotationPrefix, StringComparison.Ordinal) || text.StartsWith('{'));
                    break;
                case "env" or "httpHeaders":
                    Hide(value, (name, _) => name == "value");
                    break;
                case "args" or "command" or "options" or "volumeAttributes":
                    Hide(value, (_, _) => true);
                    break;
                case "config":
                    Hide(value, (name, text) => !DirectiveSecrets.MayShow(name, text));
                    break;
                case "rules":
                    Hide(value, (_, text) => Login().IsMatch(text));
                    break;
                case "follow":
                    Hide(value, (name, text) => name == "address" && FollowAddress.MayHoldPassword(text));
                    HideFields(value, onHidden);
                    break;
                case "terminated":
                    Change(value, (name, text) => name == "message" ? LogFilter.OfServer(text) : text);
                    break;
                default:
                    HideFields(value, onHidden);
                    break;
            }
        }

        void Hide(JsonNode? part, Func<string, string, bool> isSecret) => Change(part, (name, text) =>
        {
            if (!isSecret(name, text))
            {
                return text;
            }

            onHidden(text);
            return Hidden;
        });
    }

    /// <summary>
    /// Replaces every string and number in a JSON subtree. The callback gets the field name and value.
    /// </summary>
    static void Change(JsonNode? node, Func<string, string, string> change, string name = "")
    {
        switch (node)
        {
            case JsonObject fields:
                fields.ToList().ForEach(field => Change(field.Value, change, field.Key));
                break;
            case JsonArray items:
                items.ToList().ForEach(item => Change(item, change, name));
                break;
            case JsonValue value when change(name, value.ToString()) is var changed && changed != value.ToString():
                if (value.Parent is JsonArray list)
                {
                    list[value.GetElementIndex()] = changed;
                }
                else
                {
                    value.Parent![name] = changed;
                }

                break;
        }
    }

    static string OfConfigFile(string text) => string.Concat(
        from line in text.Split('\n')
        where line.Length > 0 && line[0] != '#'
        let words = line.Split(' ', 2)
        select $"{words[0]} {(words is [var name, var value] && DirectiveSecrets.MayShow(name, value.Trim('"')) ? value : Hidden)}\n");

    /// <summary>Matches a password hash (but not an image digest) or a private key.</summary>
    [GeneratedRegex(@"(?<!sha256:)\b[0-9a-f]{64}\b|-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|\z)")]
    private static partial Regex HashOrKey();

    /// <summary>Matches the log tail in a waiting container's message. The bundle has that log, filtered.</summary>
    [GeneratedRegex(@"(?<=\b(CrashLoopBackOff|RunContainerError|CreateContainer(Config)?Error|ImagePullBackOff|ErrImage(Never)?Pull|InvalidImageName): )[^\n]+")]
    private static partial Regex LogTail();

    /// <summary>Matches a password or its hash in ACL rules.</summary>
    [GeneratedRegex("(^| )[><#!]")]
    private static partial Regex Login();
}
