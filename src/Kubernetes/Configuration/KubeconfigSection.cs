using System.Text;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>One cluster, user or context of a kubeconfig, with its location for error messages.</summary>
sealed record KubeconfigSection(JsonObject Body, string File, string Field)
{
    /// <summary>The name of the cluster, user or context. A nested section has none.</summary>
    public string? Name { get; init; }

    /// <summary>Returns a string field of this kubeconfig section; null if it is missing or empty.</summary>
    public string? Text(string name) => Body[name]?.GetValueKind() switch
    {
        null => null,
        JsonValueKind.String => Body[name]!.GetValue<string>() is { Length: > 0 } text ? text : null,
        var kind => throw Invalid(name, $"is a {kind}, not a text; quote it"),
    };

    public bool Flag(string name) => Body[name]?.GetValueKind() switch
    {
        null or JsonValueKind.False => false,
        JsonValueKind.True => true,
        _ => throw Invalid(name, "is neither true nor false"),
    };

    public KubeconfigSection? Section(string name) => Body[name] switch
    {
        null => null,
        JsonObject body => new KubeconfigSection(body, File, $"{Field}.{name}"),
        _ => throw Invalid(name, "is not a mapping"),
    };

    public JsonArray List(string name) => Body[name] switch
    {
        null => [],
        JsonArray list => list,
        _ => throw Invalid(name, "is not a list"),
    };

    /// <summary>Returns a file's full path. Relative paths are resolved against the kubeconfig's directory.</summary>
    public string? FilePath(string name) =>
        Text(name) is { } path ? Path.GetFullPath(path, Path.GetDirectoryName(Path.GetFullPath(File))!) : null;

    /// <summary>Reads PEM data from an inline base64 field or from a file, and returns it with its origin.</summary>
    public (string Pem, string Origin)? Pem(string dataName, string fileName)
    {
        if (Text(dataName) is { } data)
        {
            try
            {
                return (Encoding.UTF8.GetString(Convert.FromBase64String(data)), Location(dataName));
            }
            catch (FormatException)
            {
                throw Invalid(dataName, "is not base64");
            }
        }

        if (FilePath(fileName) is not { } path)
        {
            return null;
        }

        try
        {
            return (System.IO.File.ReadAllText(path), path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Invalid(fileName, $"cannot be read: {exception.Message}");
        }
    }

    public KubernetesConfigurationException Invalid(string name, string what) => new($"{Location(name)} {what}");

    string Location(string name) => $"kubeconfig {File}: {Field}.{name}";
}
