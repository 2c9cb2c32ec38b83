namespace Slotwise.Data.Servers;

/// <summary>
/// The function libraries of a server. They belong to no slot, so they are compared and not replayed.
/// </summary>
/// <param name="Codes">The source code by library name, as Latin-1 strings.</param>
sealed record Libraries(IReadOnlyDictionary<string, string> Codes)
{
    const string Receipt = "slotwise_promoted";

    public IEnumerable<KeyValuePair<string, string>> UserLibraries =>
        Codes.Where(library => !FollowKeys.IsOwnLibrary(Encoding.Latin1.GetBytes(library.Value)));

    /// <summary>The ID of the last restore in mode Exact, from the function library it left. Null if none.</summary>
    public string? LastRestore =>
        Codes.GetValueOrDefault(PartialRestoreMarker.TraceLibrary)?.Split('\'') is [.., var id, _] ? id : null;

    /// <summary>
    /// Whether FUNCTION LIST must be permitted even if the server has no libraries. That holds for a RedisCluster's
    /// server: a restore or promotion adds a library there, so replicating from it would otherwise fail later.
    /// </summary>
    public static bool MustBeListed(RedisInfo info) =>
        info.ConfigFile.StartsWith($"{PodPaths.Run}/", StringComparison.Ordinal);

    public static Libraries Read(Server server, CancellationToken token)
    {
        var reply = server.Send([new("FUNCTION", "LIST", "WITHCODE")], token)[0];
        var hasNone = reply.ErrorCode == "ERR"
            || (reply.IsForbidden() && !MustBeListed(server.Info)
                && server.Query(ServerCommands.Info("memory"), token)["number_of_libraries"] == "0");
        var all = hasNone ? [] : server.Check("FUNCTION LIST", reply).Items.ToArray();
        return new(all.ToDictionary(one => Text(one, "library_name"), one => Text(one, "library_code")));

        static string Text(RespValue map, string key) =>
            map.TryGetEntry(key, out var value) ? Encoding.Latin1.GetString(value.Bytes) : "";
    }

    /// <summary>
    /// Returns a command that records on a master that it has all keys of a switchover's source, which was made
    /// read-only with this token. The record is a function library, so it is lost together with the keys.
    /// </summary>
    public static RedisCommand WriteReceipt(int token) => new("FUNCTION", "LOAD", "REPLACE", ReceiptOf(token));

    /// <summary>Gives every master of the target the libraries of all masters of the source, and no others.</summary>
    public static void Copy(IEnumerable<Libraries> sources, IEnumerable<Server> masters, CancellationToken token)
    {
        var wanted = sources.SelectMany(source => source.UserLibraries).Distinct().ToList();
        if (wanted.CountBy(library => library.Key).FirstOrDefault(name => name.Value > 1).Key is { } name)
        {
            throw new TransferException(
                Failure.UnsupportedData, $"the source's masters differ in the function library {name}: load it on all");
        }

        foreach (var master in masters)
        {
            // Do not delete the libraries that mark a restore: this cluster's own standbys detect restores by them.
            var present = Read(master, token).Codes
                .ExceptBy([PartialRestoreMarker.Library, PartialRestoreMarker.TraceLibrary], one => one.Key);
            foreach (var other in present.Except(wanted))
            {
                master.Run(new("FUNCTION", "DELETE", other.Key), token);
            }

            foreach (var (library, code) in wanted.Except(present))
            {
                var load = new RedisCommand("FUNCTION", "LOAD", Encoding.Latin1.GetBytes(code));
                master.Check($"the function library {library}", master.Send([load], token)[0]);
            }
        }
    }

    public bool HaveReceipt(int token) => Codes.GetValueOrDefault(Receipt) == ReceiptOf(token);

    static string ReceiptOf(int token) =>
        $"#!lua name={Receipt}\nredis.register_function('{Receipt}', function() return {token} end)";
}
