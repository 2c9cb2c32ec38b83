using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>
/// Finds connected client libraries that keep the addresses of replaced pods, as docs/clients.md lists them. Servers
/// report a client's library from Redis 7.2 on.
/// </summary>
static class AnnounceCheck
{
    const string Name = "clients";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        if (exam.View.Spec.AnnouncesServices)
        {
            yield break;
        }

        // Clients of the gateway and of port-forwards never see the pods' addresses.
        var proxies = exam.View.Observation.Gateway.Pods.Select(pod => pod.Status?.PodIP).Append("localhost").ToList();
        var hasHostnames = exam.View.Members.Any(member => member.Server.Myself.Hostname is { Length: > 0 });
        List<string> affected =
        [
            .. from server in exam.Workload.Traffic.Servers
               from client in server.Clients
               where !client.IsOwn && !proxies.Contains(ClientOwners.HostOf(client.Address))
               let risk = FindRisk(client.Library, hasHostnames)
               where risk is not null
               select $"{exam.Workload.Traffic.OwnerOf(client.Address)} ({risk})",
        ];
        if (affected.Count > 0)
        {
            yield return new(
                Urgency.Note,
                Name,
                $"with their default settings, clients may keep dead addresses: {Examination.Names(affected)}",
                "set spec.announce to ServiceAddresses, which gives each server an address that outlasts its pod")
            {
                Command = $"kubectl patch rediscluster.{RedisClusterLabels.Group} {exam.Target} --type merge -p "
                    + """'{"spec":{"announce":"ServiceAddresses"}}'""",
            };
        }
    }

    /// <summary>Libraries append versions and wrappers to their names, as in <c>go-redis(,go1.24)</c>.</summary>
    static string? FindRisk(string library, bool hasHostnames) => (library.Split('(', '-'), hasHostnames) switch
    {
        (["SE.Redis", ..], true) => "StackExchange.Redis, when a pod is replaced",
        (["Lettuce", ..], false) => "Lettuce, when a pod is replaced",
        (["go", "redis", ..], false) => "go-redis, when all pods are replaced at once",
        (["redis", "py", ..], false) => "redis-py, when all pods are replaced at once",
        _ => null,
    };
}
