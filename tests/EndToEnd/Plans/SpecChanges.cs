using static Slotwise.EndToEnd.Plans.ChangeCost;

namespace Slotwise.EndToEnd.Plans;

/// <summary>
/// Draws valid and invalid changes of every field. They name the objects of <see cref="ComparedCluster"/>. No Job runs
/// for the buckets and containers, whose endpoints are on loopback.
/// </summary>
sealed class SpecChanges(Random random, string operatorImage)
{
    const string Password = "{'name':'logins','key':'password'}";
    const string Resources = "{'requests':{'cpu':'10m'},'limits':{'memory':'200Mi'}}";
    const string Tolerations = "[{'key':'cache','operator':'Exists'}]";
    const string Linux = "{'key':'kubernetes.io/os','operator':'In','values':['linux']}";
    const string Volume = $"{{'volume':{{'claimName':'backups'}},'prefix':'shop','encryptionSecret':{Password}}}";
    const string Bucket = """
        {'s3':{'bucket':'backups','endpoint':'https://127.0.0.1:9','region':'us-east-1','pathStyle':true,
        'caSecret':{'name':'certificate'},'serverSideEncryption':'aws:kms','kmsKeyId':'alias/backups',
        'credentialsSecret':{'name':'logins','accessKeyIdKey':'password','secretAccessKeyKey':'password',
        'sessionTokenKey':'password'}}}
        """;
    const string Container =
        "{'azure':{'container':'backups','credentialsSecret':{'name':'logins','connectionStringKey':'password'}}}";
    const string Identity = "{'azure':{'container':'backups','endpoint':'https://127.0.0.1:9'}}";

    /// <summary>The spec with which a run begins.</summary>
    public SpecEdit DrawStart() => Valid(
        "'shards':1,'replicasPerShard':1,'image':'redis:7.0','resources':{'limits':{'memory':'256Mi'}}"
        + Pick("", ",'storage':{'size':'2Gi'}"));

    /// <summary>Returns every change once, in random order.</summary>
    public SpecChange[] DrawAll()
    {
        SpecChange[] all =
        [
            .. OfShape(), .. OfServers(), .. OfPods(), .. OfStorage(), .. OfLogins(), .. OfNetwork(), .. OfBackups(),
            .. OfFollowing(),
        ];
        random.Shuffle(all);
        return all;
    }

    IEnumerable<SpecChange> OfShape() =>
    [
        new(High, Valid($"'shards':{Pick(2, 3)}"), Valid(Label()), Valid("'shards':1")),
        new(High, Valid("'replicasPerShard':2"), Valid("'replicasPerShard':1")),
        new(Low, Invalid(Pick("'shards':0", "'shards':501", "'shards':'three'", "'replicasPerShard':6", "'shard':1"))),
        new(
            High,
            Valid($$"""
                'autoscaling':{'minShards':2,'maxShards':{{Pick(2, 3)}},'targetMemoryPercent':{{Number(20, 40)}},
                'targetCpuPercent':90,'shrinkAfterSeconds':{{Number(900, 7200)}}}
                """),
            Valid("'autoscaling':null")),
        new(Low, Invalid("'autoscaling':{'minShards':3,'maxShards':2}")),
        new(Low, Valid($$"""
            'rebalance':{'mode':'Auto','by':'{{Pick("Slots", "Memory")}}','maxParallelMoves':{{Number(1, 50)}},
            'tolerancePercent':{{Number(0, 50)}}}
            """)),
        new(Low, Invalid(Pick("'rebalance':{'mode':'Never'}", "'update':{'maxParallelShards':0}"))),
        new(High, Valid($"'paused':true,{Label()}"), Valid("'paused':false")),
        new(
            High,
            Valid($"'update':{{'paused':true,'maxParallelShards':{Number(1, 50)}}},{Label()}"),
            Valid("'update':{'paused':false}")),
        new(
            Low,
            Valid($$"""
                'recovery':{'quorumLoss':'Manual','lostSlots':'{{Pick("Manual", "Reassign")}}','nodeLoss':'Standard'}
                """)),
        new(High, Valid("'recovery':{'nodeLoss':'Fast'}"), Valid("'recovery':null")),
        new(Low, Invalid("'recovery':{'nodeLoss':'Fast'},'replicasPerShard':0")),
    ];

    IEnumerable<SpecChange> OfServers() =>
    [
        new(High, Valid("'image':'redis:8.8'"), Invalid("'image':'redis:7.0'")),
        new(Low, Invalid(Pick("'image':''", "'image':'redis:6.2'"))),
        new(
            High,
            Valid("""
                'image':'localhost/modules/redis:8.8','modules':{'fromImage':false,
                'load':[{'path':'/usr/local/lib/redis/modules/tally.so','dataTypes':['tally-type']}]}
                """),
            Valid("'modules':null")),
        new(Low, Invalid("'modules':{'load':[{'path':'/opt/tally.so','args':['two words']}]}")),
        new(Low, Valid($"'config':{{'maxmemory-policy':'{Pick("allkeys-lru", "volatile-ttl")}'}}")),
        new(Low, Valid($"'config':{{'hz':{Number(11, 20)}}}"), Valid("'config':{'hz':null}")),
        new(High, Valid($"'config':{{'tcp-backlog':{Number(200, 500)}}}"), Valid("'config':{'tcp-backlog':null}")),
        new(Low, Invalid($"'config':{{{Pick("'port':7000", "'maxmemory-polcy':'noeviction'", "'appendfsync':'x'")}}}")),
        new(Low, Valid($"'maxMemoryPercent':{Number(50, 59)}")),
        new(Low, Invalid(Pick("'maxMemoryPercent':96", "'resources':{'limits':{'memory':'much'}}"))),
        new(Rollout, Valid($"'resources':{{'limits':{{'memory':'{Number(260, 400)}Mi'}}}}")),
        new(Rollout, Valid($"'resources':{{'limits':{{'cpu':'{Pick(1, 2)}'}},'requests':{{'cpu':'10m'}}}}")),
        new(High, Valid("'readOnly':true"), Valid("'readOnly':null")),
    ];

    IEnumerable<SpecChange> OfPods() =>
    [
        new(Rollout, Valid("'imagePullPolicy':'Never','imagePullSecrets':[{'name':'logins'}]")),
        new(Rollout, Valid($"'terminationGracePeriodSeconds':{Number(45, 89)}")),
        new(Low, Invalid(Pick("'terminationGracePeriodSeconds':44", "'imagePullPolicy':'Sometimes'"))),
        new(Rollout, Valid($"'commonLabels':{{'team':'t{Number(0, 999)}'}},'commonAnnotations':{{'owner':'shop'}}")),
        new(Low, Invalid("'commonLabels':{'team':'not a label'}")),
        new(Rollout, Valid($$$"""
            'scheduling':{'nodeSelector':{'kubernetes.io/os':'linux'},'tolerations':{{{Tolerations}}},
            'affinity':{'nodeAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':
            [{'weight':{{{Number(1, 100)}}},'preference':{'matchExpressions':[{{{Linux}}}]}}]}},
            'topologySpreadConstraints':
            [{'maxSkew':2,'topologyKey':'kubernetes.io/os','whenUnsatisfiable':'ScheduleAnyway'}]}
            """)),
        new(Rollout, Valid($"'scheduling':{{'hosts':'None','zones':'{Pick("None", "Preferred")}'}}")),
        new(Low, Valid("'scheduling':{'respread':false}")),
        new(Rollout, Valid("'scheduling':{'priorityClassName':'system-cluster-critical'}")),
        new(Low, Invalid("'scheduling':{'priorityClassName':'absent'}")),
        new(Low, Invalid(Pick(
            "'podTemplate':{'spec':{'hostNetwork':true}}",
            "'podTemplate':{'spec':{'runtimeClassName':'absent'}}",
            "'podTemplate':{'spec':{'containers':[{'name':'Not_A_Name','image':'redis:7.0'}]}}"))),
        new(
            High,
            Valid($$"""
                'metrics':{'enabled':true,'image':'quay.io/oliver006/redis_exporter:v1.88.0',
                'port':{{Number(9121, 9199)}},'resources':{{Resources}}}
                """),
            Valid("'metrics':null")),
        new(Low, Invalid("'metrics':{'enabled':true,'port':6379}")),
    ];

    IEnumerable<SpecChange> OfStorage() =>
    [
        new(Rollout, Valid($"'storage':{{'size':'{Number(600, 1000)}Mi'}}")),
        new(Rollout, Valid("'storage':{'size':'2Gi','storageClassName':'zonal'}")),
        new(
            High,
            Valid("'storage':{'enabled':true,'size':'2Gi'}"),
            Valid($"'storage':{{'size':'{Number(3, 5)}Gi','maxSize':'8Gi','whenDeleted':'Delete'}}"),
            Valid("'storage':{'whenScaled':'Delete'},'replicasPerShard':2"),
            Valid("'replicasPerShard':1"),
            Invalid("'storage':null")),
        new(Low, Invalid("'storage':{'size':'2Gi','storageClassName':'absent'}")),
        new(Low, Invalid(Pick("'storage':{'size':'2GB'}", "'storage':{'size':'2Gi','maxSize':'1Gi'}"))),
    ];

    IEnumerable<SpecChange> OfLogins() =>
    [
        // The second edit ends the grace period, during which the operator would not expose the cluster.
        new(
            Low,
            Valid($"'auth':{{'enabled':true,'passwordSecret':{Password},'gracePeriod':'{Pick("0s", "1h")}'}}"),
            Valid("'auth':{'gracePeriod':'0s'}")),
        new(Low, Invalid(Pick(
            "'auth':{'enabled':true,'passwordSecret':{'name':'absent'}}",
            "'auth':{'enabled':true,'passwordSecret':{'name':'logins','key':'absent'}}",
            "'auth':{'enabled':true,'gracePeriod':'1d'}"))),
        new(
            Low,
            Valid($"'users':[{{'name':'cart','passwordSecrets':[{Password}],'rules':'~cart:* +get','binding':true}}]")),
        new(Low, Valid("'users':[{'name':'search','generatePassword':true,'rules':'~* +get','binding':true}]")),
        new(Low, Invalid(Pick(
            $"'users':[{{'name':'default','passwordSecrets':[{Password}]}}]",
            "'users':[{'name':'cart','passwordSecrets':[{'name':'absent'}]}]"))),
        new(Low, Valid($"'deniedCommands':['{Pick("KEYS", "FLUSHALL", "MONITOR")}']")),
        new(Low, Invalid("'deniedCommands':['GET']")),
        new(
            High,
            Valid($$"""
                'tls':{'secretName':'certificate','caSecret':{'name':'certificate','key':'ca.crt'},'mode':'Optional',
                'clientCertificates':'{{Pick("None", "Optional")}}'}
                """),
            Valid("'tls':null")),
        new(High, Valid("'tls':{'enabled':true,'mode':'Optional'}"), Valid("'tls':null")),
        new(High, Valid("'secureBus':false"), Valid("'secureBus':true")),
        new(Low, Invalid("'tls':{'secretName':'absent'}")),
        new(Low, Invalid("'tls':{'certManager':{'name':'own','kind':'Issuer','group':'cert-manager.io'}}")),
    ];

    IEnumerable<SpecChange> OfNetwork() =>
    [
        new(High, Valid("'announce':'ServiceAddresses'"), Valid("'announce':'PodAddresses'")),
        new(Low, Invalid("'announce':'Hostnames'")),
        new(
            High,
            Valid("""
                'networkPolicy':{'enabled':true,'clients':[{'ipBlock':{'cidr':'0.0.0.0/0'}}],
                'metrics':[{'podSelector':{}}],'respectOtherPolicies':false}
                """),
            Valid("'networkPolicy':{'enabled':false,'clients':null,'metrics':null}")),
        new(Low, Invalid("'networkPolicy':{'clients':[{'ipBlock':{'cidr':'everybody'}}]}")),
        new(
            High,
            Valid($$$"""
                'access':{'type':'NodePort','serviceAnnotations':{'team':'shop'},'externalTrafficPolicy':'Cluster',
                'firstNodePort':{{{Number(30060, 30065)}}},'gateway':{'replicas':1,'image':'{{{operatorImage}}}',
                'resources':{{{Resources}}},'podLabels':{'team':'shop'},'podAnnotations':{'team':'shop'} } }
                """),
            Valid("'access':null")),
        new(
            Low,
            Valid("""
                'access':{'type':'Internal','hostname':'{pod}.shop.invalid','loadBalancerClass':'shop.invalid/own',
                'loadBalancerSourceRanges':['192.0.2.0/24'],'allocateLoadBalancerNodePorts':false,
                'firstLoadBalancerPort':7000}
                """),
            Valid("'access':null")),
        new(Low, Invalid("'access':{'type':'NodePort','hostname':'Not A Name'}")),
    ];

    IEnumerable<SpecChange> OfBackups() =>
    [
        new(
            High,
            Valid($$"""
                'backup':{'store':{{Volume}},'schedule':'0 3 29 2 *','timeZone':'UTC','job':{{Job()}},
                'keep':{'last':{{Number(1, 9)}},'days':30},'continuous':{'enabled':true,'days':{{Number(1, 9)}} } }
                """),
            Valid("'backup':null")),
        new(Low, Valid("'backup':{'enabled':false}"), Valid("'backup':null")),
        .. from store in (string[])[Bucket, Container, Identity]
           select new SpecChange(Low, Valid($"'backup':{{'store':{store}}}"), Valid("'backup':null")),
        new(Low, Invalid(Pick("'backup':{'store':{}}", $"'backup':{{'store':{Volume},'schedule':'daily'}}"))),

        // A cluster that exists ignores a valid restoreFrom.
        .. from source in (string[])
           [
               $"'backup':'nightly','job':{Job()}",
               $"'store':{Volume},'files':['dump.rdb'],'database':1,'keys':['cart:*']",
               $"'store':{Bucket},'id':'latest','cluster':'old','startEmptyIfNoBackup':true",
               $"'store':{Container},'time':'latest'",
               $"'store':{Identity},'id':'latest'",
           ]
           select new SpecChange(Low, Valid($"'restoreFrom':{{{source}}}"), Valid("'restoreFrom':null")),
        new(Low, Invalid($"'restoreFrom':{{'backup':'nightly','store':{Volume}}}")),
    ];

    IEnumerable<SpecChange> OfFollowing() =>
    [
        new(
            High,
            Invalid("'follow':{'cluster':'source'}"),
            Valid($"'readOnly':true,'follow':{{{Pick("'cluster':'source'", "'address':'source'")},{PodSettings()}}}"),
            Invalid("'follow':null"),
            Valid($"'readOnly':null,'follow':{{'promote':'{Pick("CloseSource", "WritersStopped", "Force")}'}}"),
            Valid("'follow':null")),
        new(Low, Invalid($$"""
            'follow':{'address':'redis://source:6379/2','database':1,'keys':['cart:*'],'user':'copy',
            'passwordSecret':{{Password}},'sentinel':{'masterName':'old','passwordSecret':{{Password}} },
            'tls':{'serverName':'source','caSecret':{'name':'certificate','key':'ca.crt'},
            'certificateSecret':{'name':'certificate'} } }
            """)),
    ];

    string Job() =>
        $"{{'serviceAccountName':'default','scratch':{{'size':'1Gi','claimName':'scratch'}},{PodSettings()}}}";

    string PodSettings() => $$"""
        'image':'{{operatorImage}}','resources':{{Resources}},'podLabels':{'team':'t{{Number(0, 999)}}'},
        'podAnnotations':{'team':'shop'},
        'env':[{'name':'AWS_EC2_METADATA_DISABLED','value':'true'},
        {'name':'A','valueFrom':{'secretKeyRef':{{Password}} } },
        {'name':'B','valueFrom':{'configMapKeyRef':{'name':'absent','key':'b','optional':true} } }],
        'scheduling':{'nodeSelector':{},'tolerations':{{Tolerations}},'nodeRequirements':[{{Linux}}],
        'priorityClassName':''}
        """;

    /// <summary>A change of the pod template that differs from earlier ones.</summary>
    string Label() => $"'podTemplate':{{'metadata':{{'labels':{{'round':'r{random.Next()}'}}}}}}";

    int Number(int least, int most) => random.Next(least, most + 1);

    T Pick<T>(params T[] values) => values[random.Next(values.Length)];

    static SpecEdit Valid(string fields) => new(fields, IsValid: true);

    static SpecEdit Invalid(string fields) => new(fields, IsValid: false);
}
