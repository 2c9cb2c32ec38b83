using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Data;
using Slotwise.Data.Comparing;
using Slotwise.Data.Following;
using Slotwise.Data.Sources;
using Slotwise.Entities.Validation;
using Slotwise.Tools.Backups;

namespace Slotwise.Tools.Following;

/// <summary>
/// The entry point of the pod that replicates from another Redis (<c>spec.follow</c>), and of the temporary pods in
/// which <c>slotwise compare</c> and <c>slotwise plan</c> examine that Redis.
/// </summary>
static class FollowerCommand
{
    const string PublicRoots = "/etc/ssl/certs/ca-certificates.crt";

    public static Command Build()
    {
        var work = new Argument<string>("WORK").AcceptOnlyFromAmong("run", "compare", "check");
        var sample = new Option<int?>("--sample");
        var checksChoice = new Option<bool>("--check-choice");
        var command = new Command("follower", "Follows a source for the operator") { work, sample, checksChoice };
        command.Hidden = true;
        command.SetAction(async (result, token) =>
        {
            var text = Environment.GetEnvironmentVariable(JobTask.Variable)
                ?? throw new UserErrorException("this runs only in the operator's pods: use spec.follow");
            var task = JsonSerializer.Deserialize(text, JobJson.Default.FollowTask)!;
            var servers = JobCommand.ServersOf(new(task.Namespace, task.Cluster), Credentials.FollowerUser);
            var output = result.InvocationConfiguration.Output;
            var choice = new KeyChoice(task.Follow.ChosenDatabase, task.Follow.Keys);
            if (result.GetValue(work) == "run")
            {
                var follower = new Follower(task.Run, task.Follow.SourceName, Source, servers, Orders)
                {
                    Platform = SystemPlatform.Instance,
                    Choice = choice,
                    Log = line => output.WriteLine($"{DateTime.UtcNow:O} {line}"),
                };
                await follower.RunAsync(token);
                return;
            }

            var answer = await AnswerAsync();
            output.WriteLine(JsonSerializer.Serialize(answer, AnswerJson.Default.PodAnswer));

            SourceAddress Source() => ReadSource(task.Follow) with { Choice = choice };

            FollowOrders Orders() =>
                JsonSerializer.Deserialize(JobCommand.ReadSecret(task.OrdersKey()), FollowJson.Default.FollowOrders)!;

            async Task<PodAnswer> AnswerAsync()
            {
                try
                {
                    using var comparison = new Comparison(Source, servers, token)
                    {
                        RequiresMatch = result.GetValue(checksChoice),
                    };
                    return result.GetValue(work) == "check"
                        ? new PodAnswer(Facts: SourceCheck.Run(Source(), SystemPlatform.Instance, token))
                        : new PodAnswer(await TransferView.ShowAsync(
                            comparison.Progress, () => Task.FromResult(comparison.Run(result.GetValue(sample)))));
                }
                catch (TransferException error)
                {
                    return new PodAnswer(Failure: new JobReport($"{error.Reason}", error.Message));
                }
            }
        });
        return command;
    }

    /// <summary>Reads the source's address and credentials anew, as the kubelet updates the mounted Secrets.</summary>
    public static SourceAddress ReadSource(RedisClusterFollow follow)
    {
        var address = FollowAddress.Parse(follow.Address);
        var host = address?.Host ?? ReadBinding("host")!;
        var port = address?.Port ?? int.Parse(ReadBinding("port")!, CultureInfo.InvariantCulture);
        var password = Password(FollowerObjects.PasswordFile, "passwordSecret", follow.PasswordSecret)
            ?? ReadBinding(Credentials.ClientPasswordKey);
        var ofSentinel =
            Password(FollowerObjects.SentinelPasswordFile, "sentinel.passwordSecret", follow.Sentinel?.PasswordSecret);
        var roots =
            follow.Tls?.CaSecret is { } given ? Read(JobObjects.RootsFile, "tls.caSecret", given.Name, given.Key)
            : follow is { Tls: not null, Cluster: null } || address is { HasTls: true } ? SystemRoots
            : ReadBinding(ServerCertificate.AuthoritiesKey);
        if (roots is "" && address is not null)
        {
            throw new TransferException(
                Failure.SourceRefused, "there is no CA certificate for TLS: set tls.caSecret to a key that has one");
        }

        var tls = roots is null or "" ? null : new RedisTls(roots)
        {
            ServerName = follow.Tls?.ServerName,
            Certificate = follow.Tls?.CertificateSecret is null
                ? null
                : new(ReadClientPem(ServerCertificate.CertificateKey), ReadClientPem(ServerCertificate.PrivateKey)),
        };
        return new SourceAddress(new(host, port) { Tls = tls })
        {
            Login = password is null or "" ? null : new(follow.User ?? AclUser.Default, password),
            MasterName = follow.Sentinel?.MasterName,
            SentinelLogin = ofSentinel is null ? null : new(AclUser.Default, ofSentinel),
        };

        string? ReadBinding(string key) => follow.Cluster is { } name
            ? Read($"{FollowerObjects.BindingDirectory}/{key}", "cluster", ClusterNames.BindingSecret(name), key)
            : null;

        string ReadClientPem(string key) => Read(
            $"{FollowerObjects.CertificateDirectory}/{key}",
                "tls.certificateSecret", follow.Tls.CertificateSecret.Name, key);
    }

    static string SystemRoots => field ??= File.Exists(PublicRoots)
        ? File.ReadAllText(PublicRoots)
        : throw new TransferException(
            Failure.SourceRefused, "this image has no public CA certificates: set tls.caSecret");

    static string? Password(string path, string field, SecretKeyReference? secret) =>
        secret is null ? null : Read(path, field, secret.Name, secret.Key).TrimEnd('\r', '\n');

    static string Read(string path, string field, string secret, string key) =>
        File.Exists(path)
            ? File.ReadAllText(path)
            : throw new TransferException(
                Failure.SourceRefused,
                $"{field} leads to key {key} of Secret {secret}, which this namespace lacks: correct or create it");
}

/// <summary>The result that a temporary pod returns to the CLI as its last log line. One of the three is set.</summary>
sealed record PodAnswer(ComparisonResult? Comparison = null, SourceFacts? Facts = null, JobReport? Failure = null);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(PodAnswer))]
sealed partial class AnswerJson : JsonSerializerContext;
