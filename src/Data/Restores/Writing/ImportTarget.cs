using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>The RDB version and size limit that all masters of a cluster accept.</summary>
/// <param name="MaxValueLength">The maximum length of a command argument.</param>
/// <param name="Now">The servers' time, in Unix milliseconds.</param>
sealed record ImportTarget(RdbVersion Version, long MaxValueLength, long Now)
{
    /// <summary>The selection of keys to import.</summary>
    public KeyChoice Choice { get; init; } = KeyChoice.None;

    public static async Task<ImportTarget> ReadAsync(IReadOnlyList<Server> masters, CancellationToken token)
    {
        var all = await Task.WhenAll(masters.Select(async master =>
            (master.Info, await master.QueryAsync(ServerCommands.FunctionDump, token))));
        var first =
            masters.Count > 0 ? masters[0] : throw new TransferException(Failure.Interrupted, "no master answers");
        var limits = await first.QueryAsync(
            ServerCommands.ConfigGet("proto-max-bulk-len", "client-query-buffer-limit"), token);
        return new ImportTarget(
            RdbVersion.AcceptedBy(all),
            limits.Values.Min(limit => long.Parse(limit, CultureInfo.InvariantCulture)),
            first.Info.ClockMilliseconds ?? 0);
    }

    public void AssertAccepts(long length)
    {
        if (length > MaxValueLength)
        {
            throw new TransferException(
                Failure.UnsupportedData,
                $"a value has {ByteText.Of(length)}, and servers take {ByteText.Of(MaxValueLength)} at once: "
                + "raise proto-max-bulk-len and client-query-buffer-limit in spec.config");
        }
    }
}
