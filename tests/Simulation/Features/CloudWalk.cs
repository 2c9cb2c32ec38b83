using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Features;

/// <summary>Puts a plain world into a cloud: shared zones, volumes that stay, and hosts that do not.</summary>
public static class CloudWalk
{
    public const ulong FirstSeed = 6_000_000;

    public static Scenario Draw(ulong seed, Random random)
    {
        var draft = new Draft(ScenarioGenerator.Draw(seed % TlsWalk.FirstSeed), random);
        var zones = draft.Pick("abcabc", "abcab");
        draft.Shape = draft.Shape with { Zones = zones, Replicas = Math.Max(1, draft.Shape.Replicas) };
        var kind = draft.Pick(ClaimBinder.ZonalClass, ClaimBinder.LocalClass);
        var before = draft.Shape.HasVolumes ? Storage(kind) : "'storage':null";
        draft.Begin(before);

        var at = draft.Beside();
        var host = random.Next(zones.Length);
        switch (seed % 7)
        {
            case 0:
                draft.Add(TimeSpan.Zero, new HostRemoval(Host: 2, TimeSpan.FromMinutes(2)));
                break;
            case 1:
                draft.Add(at, new HostShutdown(host, draft.Seconds(20, 90)));
                break;
            case 2:
                draft.Add(at, new HostRemoval(host, draft.Seconds(100, 180)));
                break;
            case 3:
                draft.Add(at, new HostOff(host, draft.Seconds(60, 120)));
                draft.Add(at + draft.Seconds(0, 60), new UserAnswer("replace"));
                break;
            case 4:
                var lasts = draft.Seconds(30, 90);
                zones.Index().Where(one => one.Item == zones[host]).ToList()
                    .ForEach(one => draft.Add(at, new HostOff(one.Index, lasts)));
                break;
            case 5:
                draft.Change(at, draft.Pick(Storage(ClaimBinder.StandardClass), Storage(kind, "512Mi")));
                draft.Disturb(at);
                break;
            default:
                draft.Change(at, Storage(ClaimBinder.BrokenClass));
                draft.Change(at + draft.Seconds(1, 60), before);
                draft.Disturb(at);
                break;
        }

        return draft.Finish(seed);
    }

    static string Storage(string kind, string size = "1Gi") =>
        $"'storage':{{'size':'{size}','storageClassName':'{kind}'}}";
}
