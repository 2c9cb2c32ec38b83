using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.PodReplacement;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Rollout;
using static Slotwise.Reconcilers.Tests.Encryption.GivenTls;

namespace Slotwise.Reconcilers.Tests.PodReplacement;

public sealed class ReplaceWrongPortReplicasTests
{
    const string Waits = "waits: Encrypting";
    const string Replace = "replace orders-0-1: orders-0-1 still copies from port ";

    static readonly RuleTable Table = new(ReplaceWrongPortReplicas.Plan)
    {
        { "replicas copy by TLS", Encrypted("6381") },
        { "the links were just switched", Encrypted("6379", secondsAgo: 5), Waits },
        { "two replicas stay in the clear", Encrypted("6379"), Replace + "6379", Waits },
        { "updates are paused", Encrypted("6379").Wants(Pause), "refuses: UpdatePaused" },
        { "updates are paused, and the links were just switched", Encrypted("6379", 5).Wants(Pause), Waits },
        { "updates are paused, and replicas copy by TLS", Encrypted("6381").Wants(Pause) },
        { "a pod does not answer", Encrypted("6379").Silent("orders-1-1"), Waits },
        { "a pod is being deleted", Encrypted("6379").Server("orders-1-1", server => server.IsTerminating = true), Waits },
        { "a master is not ready", Encrypted("6379").Server("orders-1-0", server => server.IsReady = false), Waits },
        {
            "the replica has the only keys",
            Encrypted("6379").Server("orders-0-0", server => server.Keys = 0),
            "waits: AwaitingWholeCopy", Waits
        },
        { "the master could not fork", Encrypted("6379").NearsLimit("orders-0-0"), "refuses: NoMemoryForFork" },
        {
            "the link of the second replica is broken",
            Encrypted("6379").Server("orders-1-1", server => server.Info["master_link_status"] = "down"),
            "replace orders-1-1: orders-1-1 still copies from port 6379", Waits
        },
        { "TLS is off, and replicas still use its port", Copying("6381").StartsWith(new TlsConfig(null, Given.Now.AddMinutes(-1))), Replace + "6381", Waits },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static RedisClusterSpec Pause(RedisClusterSpec spec) => spec with { Update = new() { Paused = true } };

    static Given Copying(string port) => Given.Cluster(2)
        .Server("orders-0-1", server => server.Info["master_port"] = port)
        .Server("orders-1-1", server => server.Info["master_port"] = port);

    static Given Encrypted(string port, int secondsAgo = 60) => Copying(port).WantsTls().OffersTls(First).EncryptsLinks()
        .StartsWith(new TlsConfig(new TlsSettings(First.Id, First.Id, ClientCertificates.None), Given.Now.AddSeconds(-secondsAgo)));
}
