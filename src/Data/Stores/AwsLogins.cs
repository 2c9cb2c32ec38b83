using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;

namespace Slotwise.Data.Stores;

/// <param name="Provider">The provider of the credentials; null for static keys.</param>
sealed record AwsLogin(AWSCredentials Credentials, StoreLogin? Provider = null);

/// <summary>
/// Resolves credentials in the same order as the AWS tools. The SDK's own chain would fall back to the instance
/// metadata service, and loads STS by reflection, which Native AOT does not support.
/// </summary>
sealed class AwsLogins(StoreAddress address, Func<AWSCredentials, AmazonSecurityTokenServiceClient> connect)
{
    const string Session = "slotwise";

    public AwsLogin Find(AwsProfile profile) =>
        (address.Profile is null ? FromVariables() ?? FromWebVariables(profile) : null)
        ?? FromProfile(profile, visited: [])
        ?? FromAgent()
        ?? throw Refuse($"there are no credentials for {address.Location}: give AWS_ACCESS_KEY_ID and "
            + "AWS_SECRET_ACCESS_KEY (s3.credentialsSecret), a profile (AWS_PROFILE), or a service account with a "
            + "role");

    static TransferException Refuse(string message) => new(Failure.StoreRefused, message);

    static AwsLogin? FromKeys(string? id, string? secret, string? session) =>
        id is null || secret is null ? null
        : session is null ? new(new BasicAWSCredentials(id, secret))
        : new(new SessionAWSCredentials(id, secret, session));

    static AwsLogin From(string source, string remedy, AWSCredentials credentials) => new(
        credentials,
        new(source, remedy, _ => credentials.GetCredentialsAsync())
        {
            IsProgram = credentials is ProcessAWSCredentials,
        });

    /// <summary>Gets credentials from the AWS CLI, which holds the session of an interactive sign-in.</summary>
    static AwsLogin FromCli(string profile)
    {
        var command = $"aws configure export-credentials --profile \"{profile}\"";
        return profile.AsSpan().ContainsAny("\"$`\\%")
            ? throw Refuse($"profile {profile} cannot be passed to the AWS CLI: give it a plain name")
            : From(
                command,
                "install version 2 of the AWS CLI, and sign in, as by aws sso login",
                new ProcessAWSCredentials(command));
    }

    AwsLogin? FromVariables() => FromKeys(
        address.GetVariable("AWS_ACCESS_KEY_ID"),
        address.GetVariable("AWS_SECRET_ACCESS_KEY"),
        address.GetVariable("AWS_SESSION_TOKEN"));

    AwsLogin? FromWebVariables(AwsProfile profile) =>
        profile["role_arn"] is null && address.GetVariable("AWS_WEB_IDENTITY_TOKEN_FILE") is { } file
            ? FromWebIdentity(address.GetVariable("AWS_ROLE_ARN"), file, address.GetVariable("AWS_ROLE_SESSION_NAME"))
            : null;

    AwsLogin? FromAgent() => address.GetVariable("AWS_CONTAINER_CREDENTIALS_FULL_URI") is null ? null : From(
        "the Pod Identity agent",
        "check the agent, the service account's association and the role's trust policy",
        new GenericContainerCredentials());

    AwsLogin? FromProfile(AwsProfile profile, string[] visited)
    {
        var keys =
            FromKeys(profile["aws_access_key_id"], profile["aws_secret_access_key"], profile["aws_session_token"]);

        // A source_profile supplies its keys instead of its role, so a profile may be its own source.
        if (profile["role_arn"] is { } role && (keys is null || visited is []))
        {
            return profile["mfa_serial"] is not null ? FromCli(profile.Name)
                : profile["web_identity_token_file"] is { } file
                    ? FromWebIdentity(role, file, profile["role_session_name"])
                : FromRole(role, profile, FindSource(profile, visited));
        }

        if ((profile["sso_account_id"] ?? profile["login_session"]) is not null)
        {
            return FromCli(profile.Name);
        }

        return keys is null && profile["credential_process"] is { } command
            ? From(
                $"the credential_process of profile {profile.Name}",
                "run that command to see why",
                new ProcessAWSCredentials(command))
            : keys;
    }

    AwsLogin FindSource(AwsProfile profile, string[] visited)
    {
        var source = (profile["source_profile"], profile["credential_source"]) switch
        {
            _ when visited.Contains(profile.Name) => null,
            ({ } name, _) => FromProfile(new AwsProfile(address, name), [.. visited, profile.Name]),
            (_, "Environment") => FromVariables(),
            (_, "EcsContainer") => FromAgent(),
            (_, "Ec2InstanceMetadata") => throw Refuse(
                $"profile {profile.Name} needs the metadata service, which Slotwise never uses: set the variables that "
                + "aws configure export-credentials --format env prints"),
            _ => null,
        };
        return source ?? throw Refuse(
            $"profile {profile.Name} has a role, and no credentials to assume it with: check its source_profile");
    }

    AwsLogin FromRole(string role, AwsProfile profile, AwsLogin source)
    {
        var request = new AssumeRoleRequest
        {
            RoleArn = role,
            RoleSessionName = profile["role_session_name"] ?? Session,
            ExternalId = profile["external_id"],
            DurationSeconds = int.TryParse(profile["duration_seconds"], out var seconds) ? seconds : null,
        };
        var credentials = new RoleCredentials(async () =>
        {
            using var client = connect(source.Credentials);
            return (await client.AssumeRoleAsync(request)).Credentials;
        });
        var provider = new StoreLogin(
            $"STS, for role {role}",
            $"check the role's trust policy, and {source.Provider?.Source ?? "the keys that assume it"}",
            _ => credentials.GetCredentialsAsync());
        return new(credentials, provider with { IsProgram = source.Provider?.IsProgram == true });
    }

    AwsLogin FromWebIdentity(string? role, string tokenFile, string? session) => From(
        $"STS, for role {role}",
        "check the role's trust policy, the service account, and the connection to STS (AWS_ENDPOINT_URL_STS)",
        new RoleCredentials(async () =>
        {
            using var client = connect(new AnonymousAWSCredentials());
            var request = new AssumeRoleWithWebIdentityRequest
            {
                RoleArn = role,
                RoleSessionName = session ?? Session,
                WebIdentityToken = (await File.ReadAllTextAsync(tokenFile)).Trim(),
            };
            return (await client.AssumeRoleWithWebIdentityAsync(request)).Credentials;
        }));

    sealed class RoleCredentials(Func<Task<Credentials>> assume) : RefreshingAWSCredentials
    {
        protected override CredentialsRefreshState GenerateNewCredentials() => GenerateNewCredentialsAsync().Await();

        protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
        {
            var role = await assume();
            return new(new(role.AccessKeyId, role.SecretAccessKey, role.SessionToken), role.Expiration!.Value);
        }
    }
}
