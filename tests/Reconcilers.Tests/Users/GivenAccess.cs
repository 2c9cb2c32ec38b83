using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Tests.Users;

/// <summary>Users and passwords, as servers and Secrets have them.</summary>
static class GivenAccess
{
    public const string SecretName = "app-password";

    /// <summary>The Secret says that there are these users, and every server has them.</summary>
    public static Given HasUsers(this Given given, ClientUsers clients) => given.Observed(observation =>
    {
        var secret = Credentials.BuildSecret(observation.Cluster, "operator", "replication", clients);
        AclUser[] users = [.. Credentials.SystemUsers(secret), .. clients.Users];
        var readings = users.Aggregate(ReportedRules.Of(null), (known, user) => known.With(user, user));
        var metadata = secret.Metadata with
        {
            Uid = "secret-uid",
            Annotations = new SortedDictionary<string, string>(StringComparer.Ordinal)
            {
                [ReportedRules.Annotation.Name] = readings.ToString(),
            },
        };
        return observation with
        {
            Objects = observation.Objects with { Secrets = [secret with { Metadata = metadata }] },
            Pods =
            [
                .. observation.Pods.Select(pod => pod.Server is null ? pod : pod with
                {
                    Server = pod.Server with { Users = users },
                }),
            ],
        };
    });

    /// <summary>The server of one pod has another user, <c>app</c>.</summary>
    public static Given HasApp(this Given given, string name) => given.Pod(name, pod => pod with
    {
        Server = pod.Server! with { Users = [.. pod.Server.Users!, new AclUser("app", "nopass", "~* +@read")] },
    });

    /// <summary>The user default has this login, and there is no other user.</summary>
    public static ClientUsers Default(string login, params OldLogin[] old) =>
        new([new AclUser(AclUser.Default, login, AclUser.AllRules)], old);

    /// <summary>The spec names the Secret for the password of clients.</summary>
    public static RedisClusterSpec Auth(RedisClusterSpec spec) => spec with
    {
        Auth = new RedisClusterAuth { Enabled = true, PasswordSecret = new SecretKeyReference { Name = SecretName } },
    };

    /// <summary>What the Secret of the user holds; null where it does not exist.</summary>
    public static Given SecretHolds(this Given given, string? password, string key = "password") =>
        given.Observed(observation => observation with
        {
            ReferencedSecrets = new SortedDictionary<string, V1Secret?>(StringComparer.Ordinal)
            {
                [SecretName] = password is null ? null : new V1Secret
                {
                    Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal)
                    {
                        [key] = Encoding.UTF8.GetBytes(password),
                    },
                },
            },
        });
}
