namespace Slotwise.Tools.CommandLine;

/// <summary>The options for logging in to servers. The password and CA default to the cluster's Secrets.</summary>
sealed class LoginOptions
{
    /// <summary>The size limit of a Secret. A CA bundle can have hundreds of kilobytes.</summary>
    const int MaxFileBytes = 1 << 20;

    readonly Option<string?> _user = new("--user") { Description = "The user to log in as [default: default]", HelpName = "NAME" };

    readonly Option<string?> _passwordFile = new("--password-file")
    {
        Description = "A file with the user's password [default: the Secret that the RedisCluster names, if you may read it]",
        HelpName = "FILE",
    };

    readonly Option<string?> _rootsFile = new("--ca-file")
    {
        Description = "A file with the CA certificates to trust, for a cluster with TLS [default: "
            + "those in the cluster's Secret, if you may read it]",
        HelpName = "FILE",
    };

    readonly Option<string?> _certificateFile = new("--cert-file") { Description = "With --ca-file: a client certificate, for a cluster that asks for one", HelpName = "FILE" };

    readonly Option<string?> _keyFile = new("--key-file") { Description = "The key of --cert-file", HelpName = "FILE" };

    public void AddTo(Command command)
    {
        command.Add(_user);
        command.Add(_passwordFile);
        AddTlsTo(command);
    }

    /// <summary>Adds only the TLS options, for a command that does not log in.</summary>
    public void AddTlsTo(Command command)
    {
        command.Add(_rootsFile);
        command.Add(_certificateFile);
        command.Add(_keyFile);
    }

    /// <returns>Null where no file is named.</returns>
    /// <exception cref="UserErrorException">A file is missing, or cannot be read.</exception>
    public async Task<RedisTls?> FindTlsAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var roots = result.GetValue(_rootsFile);
        var certificate = result.GetValue(_certificateFile);
        var key = result.GetValue(_keyFile);
        if ((certificate is null) != (key is null) || (certificate is not null && roots is null))
        {
            throw new UserErrorException("--cert-file and --key-file belong together, and need --ca-file: name all three");
        }

        return roots is null ? null : new RedisTls(await ReadAsync("--ca-file", roots, cancellationToken))
        {
            Certificate = certificate is null
                ? null
                : new ClientCertificate(await ReadAsync("--cert-file", certificate, cancellationToken), await ReadAsync("--key-file", key!, cancellationToken)),
        };
    }

    /// <summary>Returns the <c>--user</c> value if it is not "default" and has no password file, or null.</summary>
    public string? FindUserWithoutPassword(ParseResult result) =>
        result.GetValue(_passwordFile) is null && result.GetValue(_user) is { } user and not "default" ? user : null;

    /// <returns>Null where no password is given.</returns>
    /// <exception cref="UserErrorException">A user lacks its password.</exception>
    public async Task<RedisCredentials?> FindAsync(ParseResult result, CancellationToken cancellationToken) =>
        (result.GetValue(_user) ?? "default", result.GetValue(_passwordFile)) switch
        {
            (var user, { } file) => new RedisCredentials(user, await ReadAsync("--password-file", file, cancellationToken)),
            ("default", _) => null,
            (var user, _) => throw new UserErrorException($"--user {user}: needs its password: write it to a file, and add --password-file FILE"),
        };

    static async Task<string> ReadAsync(string option, string file, CancellationToken cancellationToken)
    {
        try
        {
            if (new FileInfo(file).Length > MaxFileBytes)
            {
                throw new UserErrorException(
                    $"{option} {file}: is longer than {MaxFileBytes >> 10} KiB: name a file with nothing else in it");
            }

            var text = (await File.ReadAllTextAsync(file, cancellationToken)).TrimEnd('\r', '\n');
            return text.Length > 0 ? text : throw new UserErrorException($"{option} {file}: is empty: name another file");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new UserErrorException($"{option} {file}: cannot be read: {error.Message}", error);
        }
    }
}
