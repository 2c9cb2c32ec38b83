using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Simulation.Runs;

/// <summary>Passwords and users: what the user wants, and whether every server has it.</summary>
public sealed partial class RunWorld
{
    /// <summary>How an application logs in that looks up its password now; null where it needs none.</summary>
    public RedisCredentials? ClientLogin =>
        Cluster?.Spec.Auth is { Enabled: true } auth && PasswordOf(auth) is { } password ? new RedisCredentials(AclUser.Default, password) : null;

    public void ChangePassword(string password) => AsUser($"changes the password in {AccessWalk.Secret}", () => Kubernetes.User.ApplyAsync(
        new V1Secret
        {
            Metadata = new V1ObjectMeta { Name = AccessWalk.Secret, NamespaceProperty = Key.Namespace },
            Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal) { [Credentials.ClientPasswordKey] = Encoding.UTF8.GetBytes(password) },
        },
        new ApplyOptions { FieldManager = "user" },
        CancellationToken.None));

    public void RenewPassword() => AsUser("deletes the generated password", () =>
        Kubernetes.User.DeleteAsync<V1Secret>(Key.Namespace, ClusterNames.AuthSecret(Key.Name), new DeleteOptions(), CancellationToken.None));

    /// <summary>
    /// Which server has a user other than it is wanted, an old password included; null when none has. Without spec.auth old passwords are valid for longer than a
    /// run lasts, and where a Secret is missing servers keep what they have.
    /// </summary>
    string? FindWrongUser()
    {
        if (Cluster is not { Spec: { Auth: { } auth } spec })
        {
            return null;
        }

        // New rules wait for a replica to try them, and a refusal may keep it or its master from starting.
        if (Outcome.IsRefused
            && spec.ReplicasPerShard > 0
            && Servers.All(server => server.View is { IsMaster: true } or { Master: not { IsRunning: true } }))
        {
            return null;
        }

        // A restore that cannot end admits no client.
        if (Outcome.IsRefused && ConditionOf("Restored") is { Status: not "True" })
        {
            return null;
        }

        var mayBeClosed = ConditionOf("ReadOnly") is { Status: "True" } || (HasFeatures && Outcome.IsRefused);
        List<(string Name, string? Password, string Rules)> wanted =
            [(AclUser.Default, auth.Enabled ? PasswordOf(auth) : "", AclUser.RulesFor(spec))];
        wanted.AddRange(
            from user in spec.Users
            let generated = UserPasswordSecret.NameOf(Key.Name, user.Name)
            select (user.Name, PasswordIn(user.GeneratePassword == true ? generated : AccessWalk.Secret), user.Rules));
        var wrong = from server in Servers
                    from user in wanted
                    where user.Password is not null
                        && !server.Users!.Has(user.Name, user.Password, user.Rules, mayBeClosed)
                    select $"{server.Name} does not have user {user.Name} as it was asked for";
        var surplus = from server in Servers
                      from name in server.Users!.ClientNames.Except(wanted.Select(user => user.Name))
                      where !IsNeeded(name, spec)
                      select $"{server.Name} still has user {name}";
        return wrong.Concat(surplus).FirstOrDefault();
    }

    bool IsNeeded(string user, RedisClusterSpec spec) => user switch
    {
        GatewaySettings.User => spec.IsExposed,
        Credentials.BackupUser => spec.Backup is not null,
        Credentials.ExporterUser => spec.Metrics is { Enabled: true } || Outcome.IsRefused,
        Credentials.FollowerUser => spec.Follow is not null || Outcome.IsRefused,
        Credentials.ArchiverUser => spec.IsArchived,
        _ => false,
    };

    string? PasswordOf(RedisClusterAuth auth) => PasswordIn(auth.PasswordSecret?.Name ?? ClusterNames.AuthSecret(Key.Name));

    string? PasswordIn(string secret) => Credentials.Read(Kubernetes.Caches.Secrets.Get(new NamespacedName(Key.Namespace, secret)), Credentials.ClientPasswordKey);
}
