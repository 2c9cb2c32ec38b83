using Slotwise.Data.Servers;

namespace Slotwise.Data.Following;

/// <summary>Gives the target the function libraries that the feeds have read, once every feed has read them.</summary>
sealed class FunctionCopy
{
    readonly Lock _gate = new();
    (string Lineup, Libraries?[] Sources) _copied = ("", []);

    public void Run(FollowBoard board, CancellationToken token)
    {
        lock (_gate)
        {
            var (lineup, sources) = (board.Lineup, board.Feeds.Select(feed => feed.Functions).ToArray());
            if (sources.Length > 0 && !sources.Contains(null)
                && (lineup != _copied.Lineup || !sources.SequenceEqual(_copied.Sources)))
            {
                Libraries.Copy(sources.OfType<Libraries>(), board.Target.Masters, token);
                _copied = (lineup, sources);
            }
        }
    }
}
