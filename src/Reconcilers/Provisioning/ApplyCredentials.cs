using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Applies the Secret with the passwords of the operator and of replication, and the ACL file that is made of them.
/// Existing passwords are kept, as running servers know them. Missing ones are generated here and not in the plan, as a
/// plan is shown and logged.
/// </summary>
/// <param name="Cluster">The owner of the Secret.</param>
/// <param name="HasServers">
/// Whether servers were started with its passwords: new ones would lock out the operator and every restarted replica.
/// </param>
/// <param name="Clients">The users of clients.</param>
/// <param name="NeedsClientPassword">Whether the password of clients is generated too, into its own Secret.</param>
/// <param name="Certificates">The files of the certificates that servers have or shall have.</param>
public sealed record ApplyCredentials(
    RedisCluster Cluster, bool HasServers, ClientUsers Clients, bool NeedsClientPassword, TlsFiles Certificates) : IStep
{
    /// <summary>Whether the Secret has the password and the user of the exporters too.</summary>
    public bool HasExporter { get; init; }

    /// <summary>Whether it has those of the gateway.</summary>
    public bool HasGateway { get; init; }

    public int Stage => Stages.Mounted;

    public string Description => $"apply Secret {ClusterNames.CredentialsSecret(Cluster.Metadata.Name!)}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var metadata = ClusterMetadata.Owned(Cluster, ClusterNames.CredentialsSecret(Cluster.Metadata.Name!));
        var live = await LiveObjects.FindAsync<V1Secret>(context.Kubernetes, metadata, cancellationToken);
        if (live is not null && !live.Metadata.IsControlledBy(Cluster.Metadata.Uid) && !IsRestored(live))
        {
            return await LiveObjects.TakeOverOrRefuseAsync(context, live, metadata, cancellationToken);
        }

        var operatorPassword = Credentials.Read(live, Credentials.OperatorPasswordKey);
        var replicationPassword = Credentials.Read(live, Credentials.ReplicationPasswordKey);
        if (HasServers && (operatorPassword is null || replicationPassword is null))
        {
            return StepOutcome.Refused(
                $"Secret {metadata.Name} lost passwords that running servers were started with: restore its keys "
                + $"{Credentials.OperatorPasswordKey}, {Credentials.ReplicationPasswordKey} "
                + $"and {Credentials.AclFileKey}, "
                + $"which every pod has as files in {RedisConfig.CredentialsDirectory}");
        }

        // A Secret that the user restored says who may log in. The plan did not know it yet.
        var clients = live is not null && !live.Metadata.IsControlledBy(Cluster.Metadata.Uid)
            ? ClientUsers.Read(live) ?? Clients
            : Clients;
        if (NeedsClientPassword)
        {
            var password = context.Passwords.Next();
            var auth = Credentials.BuildAuthSecret(Cluster, password);
            var taken = await LiveObjects.FindAsync<V1Secret>(context.Kubernetes, auth.Metadata, cancellationToken);
            if (taken is not null && !taken.Metadata.IsControlledBy(Cluster.Metadata.Uid))
            {
                return await LiveObjects.TakeOverOrRefuseAsync(context, taken, auth.Metadata, cancellationToken);
            }

            if (Credentials.Read(taken, Credentials.ClientPasswordKey) is not null)
            {
                return StepOutcome.Skipped($"Secret {auth.Metadata.Name} has a password already");
            }

            await LiveObjects.ApplyAsync(context.Kubernetes, auth, taken, cancellationToken);
            clients = clients.WithFirstPassword(password);
        }

        var desired = Credentials.BuildSecret(
            Cluster,
            operatorPassword ?? context.Passwords.Next(),
            replicationPassword ?? context.Passwords.Next(),
            clients,
            Certificates,
            HasExporter ? Credentials.Read(live, Credentials.ExporterPasswordKey) ?? context.Passwords.Next() : null,
            HasGateway ? Credentials.Read(live, Credentials.GatewayPasswordKey) ?? context.Passwords.Next() : null);
        return await LiveObjects.ApplyAsync(context.Kubernetes, desired, live, cancellationToken);
    }

    /// <summary>Whether the user created it again after it was deleted, as the refusal above asks for.</summary>
    bool IsRestored(V1Secret live) => HasServers
        && !live.Metadata.IsOrphanOf(Cluster.Metadata.Name!)
        && live.Metadata.OwnerReferences?.Any(owner => owner.Controller == true) != true
        && Credentials.Read(live, Credentials.OperatorPasswordKey) is not null
        && Credentials.Read(live, Credentials.ReplicationPasswordKey) is not null;
}
