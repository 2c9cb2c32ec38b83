using Slotwise.Simulation.Containers;
using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Operators;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Features;

/// <summary>Draws the fields and annotations that no other walk does.</summary>
static class OptionWalk
{
    static readonly string[] Options =
    [
        "'metrics':{'enabled':true,'image':'exporter:1','port':9122,'resources':{}}",
        """
        'networkPolicy':{'enabled':true,'respectOtherPolicies':true,'clients':[{'podSelector':{}}],
        'metrics':[{'namespaceSelector':{}}]}
        """,
        "'imagePullPolicy':'Always','imagePullSecrets':[{'name':'registry'}]",
        "'podTemplate':{'metadata':{'labels':{'team':'shop'}}},'commonLabels':{'a':'b'},'commonAnnotations':{'c':'d'}",
        "'maxMemoryPercent':50,'secureBus':true",
        "'readOnly':true",
        "'scheduling':{'hosts':'Required','zones':'None','respread':false}",
        """
        'scheduling':{'nodeSelector':{},'tolerations':[{'key':'cache','operator':'Exists'}],'affinity':{},
        'topologySpreadConstraints':[],'priorityClassName':'high'}
        """,
    ];

    static readonly string[] Accesses =
    [
        $"'type':'NodePort','hostname':'{Gateways.NameOfHosts}'",
        """
        'type':'LoadBalancer','serviceAnnotations':{'team':'shop'},'loadBalancerSourceRanges':['192.0.2.0/24'],
        'allocateLoadBalancerNodePorts':false,'firstLoadBalancerPort':7000,
        'gateway':{'image':'slotwise:2','resources':{},'podLabels':{'team':'shop'},'podAnnotations':{'team':'shop'}}
        """,
    ];

    public static void AddOptions(Draft draft)
    {
        foreach (var option in Options.Where(_ => draft.OneIn(3)))
        {
            draft.BeginOrChange(option);
        }
    }

    public static void AddOperation(Draft draft) => draft.Pick<Action<Draft>>(
        CapacityWalk.AddBalance, CapacityWalk.AddStorage, AddUpdate, AddResize, AddApproval, AddHandover, AddEmptyStart,
        AddLogins)(draft);

    public static void AddTlsOrAccess(Draft draft)
    {
        if (draft.OneIn(2))
        {
            draft.BeginOrChange($"'access':{{{draft.Pick(Accesses)}}}");
            return;
        }

        draft.Add(TimeSpan.Zero, new CertificateChange(Certificates.First));
        draft.BeginOrChange($$"""
            'tls':{'enabled':true,'certManager':{'name':'own','kind':'Issuer','group':'cert-manager.io'},
            'caSecret':{'name':'{{Certificates.SecretName}}','key':'ca.crt'},'clientCertificates':'Optional'}
            """);
    }

    static void AddUpdate(Draft draft)
    {
        var at = draft.Beside();
        draft.Begin("'update':{'maxParallelShards':2}");
        draft.Change(at, "'terminationGracePeriodSeconds':70");
        draft.Change(at + draft.Seconds(0, 20), "'update':{'paused':true}");
        draft.Change(at + draft.Seconds(20, 40), "'update':{'paused':false}");
    }

    static void AddResize(Draft draft)
    {
        draft.Begin("'resources':{'limits':{'memory':'256Mi'}}");
        draft.Change(draft.Beside(), "'resources':{'limits':{'memory':'280Mi'}}");
    }

    static void AddApproval(Draft draft)
    {
        var at = draft.Beside();
        draft.Change(at, $"'rebalance':{{'mode':'Manual'}},'shards':{draft.Shape.Shards + 1}");
        draft.Add(at, new UserAnswer("approve-rebalance"));
    }

    static void AddHandover(Draft draft) => draft.Add(draft.Beside(), new UserAnswer("take-over"));

    /// <summary>A master loses its memory while its only replica is silent.</summary>
    static void AddEmptyStart(Draft draft)
    {
        var at = draft.Seconds(20, 60);
        draft.Shape = draft.Shape with { Replicas = 1 };
        draft.Add(at, new PodCut(new Target(0, 'r'), draft.Seconds(40, 60)));
        draft.Add(at + draft.Seconds(0, 2), new ProcessKill(new Target(0, 'm')));
        draft.Add(at, new UserAnswer("start-empty"));
    }

    static void AddLogins(Draft draft)
    {
        const string Secret = $"{{'name':'{AccessWalk.Secret}','key':'password'}}";
        draft.Add(TimeSpan.Zero, new PasswordChange(SeededPasswords.Mark));
        draft.BeginOrChange($$"""
            'auth':{'enabled':true,'passwordSecret':{{Secret}},'gracePeriod':'5s'},
            'users':[{'name':'reader','passwordSecrets':[{{Secret}}],'rules':'~* +get','binding':true},
                {'name':'cart','generatePassword':true,'rules':'~cart:* +get','binding':true}],
            'deniedCommands':['FLUSHALL','KEYS']
            """);
    }
}
