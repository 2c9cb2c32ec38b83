namespace Slotwise.Reconcilers.Tests.Restores;

/// <summary>Visits every state that a small world can reach.</summary>
static class StateSearch
{
    public const string NeverEnds = "it cannot end well";

    /// <param name="hasEndedWell">Must be reachable from the first state.</param>
    /// <returns>The first law that some state breaks; null for none.</returns>
    public static string? FindBrokenLaw<T>(
        T first, Func<T, IEnumerable<T>> next, Func<T, string?> judge, Func<T, bool> hasEndedWell)
    {
        var seen = new HashSet<T> { first };
        for (var open = new Queue<T>(seen); open.TryDequeue(out var state);)
        {
            if (judge(state) is { } law)
            {
                return law;
            }

            foreach (var following in next(state).Where(seen.Add))
            {
                open.Enqueue(following);
            }
        }

        return seen.Any(hasEndedWell) ? null : NeverEnds;
    }
}
