namespace Slotwise.Data.Stores;

/// <summary>
/// A profile from ~/.aws/config and ~/.aws/credentials. The SDK's reader hides settings such as ca_bundle.
/// </summary>
sealed class AwsProfile
{
    readonly StoreAddress _address;
    readonly Dictionary<string, string> _settings = [];

    /// <param name="name">Null for the default profile, which need not exist.</param>
    public AwsProfile(StoreAddress address, string? name)
    {
        _address = address;
        Name = name ?? "default";
        var config = Expand(address.GetVariable("AWS_CONFIG_FILE") ?? "~/.aws/config");
        var credentials = Expand(address.GetVariable("AWS_SHARED_CREDENTIALS_FILE") ?? "~/.aws/credentials");
        var exists = Name == "default" && ReadSection(config, Name);
        exists |= ReadSection(config, $"profile {Name}");
        exists |= ReadSection(credentials, Name);
        if (name is not null && !exists)
        {
            throw new TransferException(
                Failure.StoreRefused,
                $"there is no profile {name} in {config} or {credentials}, or the files cannot be read: see aws "
                + "configure list-profiles");
        }

        if (this["services"] is { } services)
        {
            ReadSection(config, $"services {services}");
        }
    }

    public string Name { get; }

    /// <summary>Returns a setting. Nested names use a dot, as in s3.addressing_style.</summary>
    public string? this[string setting] => _settings.GetValueOrDefault(setting);

    public static AwsProfile ChosenBy(StoreAddress address) =>
        new(
            address,
            address.Profile ?? address.GetVariable("AWS_PROFILE") ?? address.GetVariable("AWS_DEFAULT_PROFILE"));

    static string[] ReadLines(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllLines(file) : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Ignore an unreadable file, as the AWS tools do: environment variables may be enough.
            return [];
        }
    }

    string Expand(string path) =>
        path is ['~', '/', ..] && (_address.GetVariable("HOME") ?? _address.GetVariable("USERPROFILE")) is { } home
            ? home + path[1..]
            : path;

    /// <returns>Whether the file has the section.</returns>
    bool ReadSection(string file, string section)
    {
        var exists = false;
        var isInside = false;
        (string Key, int Indent)? parent = null;
        foreach (var line in ReadLines(file).Where(line => line.TrimStart() is [not ('#' or ';'), ..]))
        {
            if (line.TrimStart() is ['[', .. var header])
            {
                var words = header.Split(']')[0].Split([' ', '\t', '"', '\''], StringSplitOptions.RemoveEmptyEntries);
                isInside = string.Join(' ', words) == section;
                exists |= isInside;
                parent = null;
            }
            else if (isInside && line.Split(['=', ':'], 2, StringSplitOptions.TrimEntries) is [var key, var value])
            {
                var indent = line.Length - line.TrimStart().Length;
                parent = indent > parent?.Indent ? parent : null;
                if (value.Length == 0)
                {
                    parent ??= ($"{key}.", indent);
                }
                else
                {
                    _settings[$"{parent?.Key}{key}".ToLowerInvariant()] = value;
                }
            }
        }

        return exists;
    }
}
