using System.Diagnostics;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Plans;

/// <summary>A cluster whose every edit is planned, then applied, and compared with its plan.</summary>
sealed class ComparedCluster(TestCluster cluster, Action<string> log)
{
    /// <summary>How long the planned effect must last. Anything later counts against the next edit.</summary>
    static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(2);

    /// <summary>How long another effect must last, while the operator reports no work, to be a disagreement.</summary>
    static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(6);

    readonly List<string> _disagreements = [];
    JsonObject _spec = [];
    Snapshot _last = null!;

    public IReadOnlyList<string> Disagreements => _disagreements;

    /// <summary>Creates the cluster, and the objects that <see cref="SpecChanges"/> names.</summary>
    public async Task CreateAsync(SpecEdit start)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await cluster.SetCertificateAsync(authority.Issue(cluster.Names), authority.Root, "certificate");
        await cluster.Kubernetes.ApplyAsync($$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: logins, namespace: {{cluster.Namespace}}}
            stringData: {password: a password that is long enough for a key}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backups, namespace: {{cluster.Namespace}}}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } }
            """);
        log($"The cluster begins as {start}");
        _spec = start.ApplyTo(_spec);
        await cluster.Kubernetes.ApplyAsync(ManifestOf(_spec));
        await cluster.WaitUntilReadyAsync();
        _last = await Snapshot.ReadAsync(cluster);
    }

    public async Task CompareAsync(SpecEdit edit)
    {
        var edited = edit.ApplyTo(_spec);
        var (effect, isStored) = await CompareAsync($"{edit}", edited);
        if (edit.IsValid != effect.Refusal is null)
        {
            _disagreements.Add($"{edit} was drawn as {(edit.IsValid ? "valid" : "invalid")}, but was: {effect}");
        }

        if (effect.Refusal is null)
        {
            _spec = edited;
        }
        else if (isStored)
        {
            await CompareAsync($"the revert of {edit}", _spec);
        }
    }

    async Task<(Effect Effect, bool IsStored)> CompareAsync(string what, JsonObject spec)
    {
        var watch = Stopwatch.StartNew();
        var manifest = ManifestOf(spec);
        var plan = await PlanAsync(manifest);
        var planned = Effect.Planned(plan);
        var applied = await cluster.Kubernetes.TryKubectlAsync(manifest, "apply", "-f", "-");
        var (before, isStored) = (_last, applied.ExitCode == 0);
        _last = isStored ? await SettleAsync(what, before, planned) : before;
        var effect = Effect.Between(before, isStored ? _last : _last with { Refusal = "InvalidSpec" });

        log($"{watch.Elapsed.TotalSeconds,3:0} s  {what}\n       {effect}");
        if (effect != planned)
        {
            _disagreements.Add($"{what}\n  planned:  {planned}\n  happened: {effect}");
            log($"The plan disagrees: {plan.ToJsonString()}\n{applied.Errors}"
                + string.Join('\n', (await cluster.ConditionsAsync()).Values));
        }

        if (!(bool)plan["complete"]!)
        {
            _disagreements.Add($"{what}\n  the plan is incomplete: {plan["remarks"]}");
        }

        // Nobody changes these servers by hand, so such a warning would be a false alarm.
        _disagreements.AddRange(
            from remark in plan["remarks"]!.AsArray()
            where $"{remark}".Contains(" by hand", StringComparison.Ordinal)
            select $"{what}\n  {remark}");
        return (effect, isStored);
    }

    /// <summary>Retries a plan that fails, as it does when a busy machine delays the answer of a server.</summary>
    static async Task<JsonNode> PlanAsync(string manifest)
    {
        CommandResult result = null!;
        string[] arguments = ["plan", "-f", "-", "-o", "json"];
        await Eventually.SeenAsync("slotwise plan prints a plan", Grace, async () =>
        {
            result = await Command.RunAsync(KubernetesFixture.Program, arguments, manifest);
            return result.Output != "" ? null : $"{result}";
        });
        return JsonNode.Parse(result.Output)!;
    }

    async Task<Snapshot> SettleAsync(string what, Snapshot before, Effect planned)
    {
        var (now, effect) = (before, default(Effect));
        var unchanged = Stopwatch.StartNew();
        await Eventually.SeenAsync($"the operator has finished with {what}", Patience, async () =>
        {
            now = await Snapshot.ReadAsync(cluster);
            if (now.Work is not null || Effect.Between(before, now) != effect)
            {
                effect = Effect.Between(before, now);
                unchanged.Restart();
            }

            return unchanged.Elapsed > (effect == planned ? Confirmation : Grace) ? null : $"{now.Work}; {effect}";
        });
        return now;
    }

    string ManifestOf(JsonObject spec) => new JsonObject
    {
        ["apiVersion"] = $"{RedisClusterLabels.Group}/v1beta1",
        ["kind"] = "RedisCluster",
        ["metadata"] = new JsonObject { ["name"] = cluster.Name, ["namespace"] = cluster.Namespace },
        ["spec"] = spec.DeepClone(),
    }.ToJsonString();
}
