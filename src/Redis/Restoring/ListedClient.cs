namespace Slotwise.Redis;

/// <summary>A line of CLIENT LIST.</summary>
public sealed record ListedClient(string Id, string User, string Name, string Flags, string Address)
{
    public static IEnumerable<ListedClient> ReadAll(RespValue reply) =>
        from line in Replies.Text(reply).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let all = line.Split(' ')
        select new ListedClient(
            Find(all, "id="), Find(all, "user="), Find(all, "name="), Find(all, "flags="), Find(all, "addr="));

    static string Find(string[] fields, string start) =>
        Array.Find(fields, one => one.StartsWith(start, StringComparison.Ordinal))?[start.Length..] ?? "";
}
