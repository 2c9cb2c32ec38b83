namespace Slotwise.Kubernetes.Configuration;

/// <summary>Turns <c>as</c>, <c>as-uid</c>, <c>as-groups</c> and <c>as-user-extra</c> into headers.</summary>
static class Impersonation
{
    public static IReadOnlyList<KeyValuePair<string, string>> ReadHeaders(KubeconfigSection user)
    {
        List<(string Name, string Value)> headers =
        [
            .. One(user, "as-uid").Select(uid => ("Impersonate-Uid", uid)),
            .. Many(user, "as-groups").Select(group => ("Impersonate-Group", group)),
        ];
        if (user.Section("as-user-extra") is { } extra)
        {
            headers.AddRange(
                from key in extra.Body.Select(field => field.Key)
                from value in Many(extra, key)
                select ($"Impersonate-Extra-{Uri.EscapeDataString(key)}", value));
        }

        if (headers.Count > 0 && user.Text("as") is null)
        {
            throw user.Invalid("as", "is not set although as-uid, as-groups or as-user-extra is; name the user there");
        }

        headers.AddRange(One(user, "as").Select(name => ("Impersonate-User", name)));
        return
        [
            .. from header in headers
               group header.Value by header.Name.ToLowerInvariant() into values
               select KeyValuePair.Create(values.Key, string.Join(HeaderLinesEncoding.Separator, values)),
        ];
    }

    static IEnumerable<string> One(KubeconfigSection section, string name) =>
        section.Text(name) is { } text ? [Check(section, name, text)] : [];

    static IEnumerable<string> Many(KubeconfigSection section, string name) =>
        section.List(name).Select((item, i) => item?.GetValueKind() == JsonValueKind.String
            ? Check(section, $"{name}[{i}]", item.GetValue<string>())
            : throw section.Invalid($"{name}[{i}]", $"is {item?.ToJsonString() ?? "null"}, not a text; quote it"));

    /// <summary>Rejects control characters, as a line break or a separator would start another header.</summary>
    static string Check(KubeconfigSection section, string name, string value) => value.Any(char.IsControl)
        ? throw section.Invalid(name, $"\"{JsonEncodedText.Encode(value)}\" has a control character; remove it")
        : value;
}
