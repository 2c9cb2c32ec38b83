namespace Slotwise.Data.Following.Translating;

/// <summary>Finds the writes in a source's stream that a cluster would refuse with CROSSSLOT.</summary>
sealed class CrossSlotDetector
{
    readonly Dictionary<string, Hazard> _found = [];
    (string Command, int Slot)? _first;
    string? _inOtherSlot;
    bool _writes;

    public IEnumerable<Hazard> Hazards => _found.Values;

    /// <summary>
    /// Upgrades a status report of commit f3a98a99: its warnings about cross-slot commands become hazards, which the
    /// user must accept before a switchover.
    /// </summary>
    public static FollowReport Inherit(FollowReport report)
    {
        var warnings = (report.Warnings ?? []).ToLookup(
            text => text.StartsWith("clients send ", StringComparison.Ordinal));
        var hazards = warnings[true].Select(text => text.Split(' ')[2])
            .Select(name => Hazard.CrossSlot(name, name) with { SeenAt = report.At });
        return warnings.Contains(true)
            ? report with { Warnings = [.. warnings[false]], Hazards = [.. hazards] }
            : report;
    }

    public void AddCommand(string name)
    {
        if (!_found.ContainsKey(name))
        {
            _found[name] = Hazard.CrossSlot(name, name);
        }
    }

    public void BeginTransaction()
    {
        _first = null;
        _inOtherSlot = null;
        _writes = false;
    }

    /// <summary>
    /// Adds a command to the current MULTI block, and records a hazard if the block spans slots and has a real write.
    /// Scripts are also replicated as MULTI blocks, and so are keys that expire during one SCAN or MGET, so deletions
    /// alone prove nothing. In a block with a write, a key only expires because that transaction accessed it.
    /// </summary>
    public void AddToTransaction(string name, int slot, bool isClientWrite)
    {
        _first ??= (name, slot);
        var first = _first.Value;
        _inOtherSlot ??= slot == first.Slot ? null : name;
        _writes |= isClientWrite;
        if (_writes && _inOtherSlot is not null && !_found.ContainsKey("MULTI"))
        {
            var what = $"transactions or scripts (such as {first.Command} with {_inOtherSlot})";
            _found["MULTI"] = Hazard.CrossSlot("transactions", what);
        }
    }
}
