using Slotwise.Data.Following.State;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Keeps one <see cref="Feed"/> running for each master of the source.</summary>
sealed class FeedSet(FollowContext context) : IDisposable
{
    /// <summary>The disk space for buffering replication streams, shared by all feeds.</summary>
    const long SpoolBytes = 1L << 30;

    static readonly TimeSpan RetireGracePeriod = TimeSpan.FromSeconds(2);

    readonly SemaphoreSlim _copies = new(Workers.MaxReaders);
    readonly Dictionary<FeedState, Task> _running = [];

    public void Sync(IReadOnlyList<SourceShard> shards)
    {
        foreach (var (feed, running) in _running.ToList())
        {
            if (running.IsCompleted)
            {
                AwaitAndRemove(feed);
            }
            else if (shards.FirstOrDefault(shard => shard.Id == feed.Shard.Id) is { } shard)
            {
                feed.UpdateShard(shard);
            }
            else
            {
                feed.Retire(RetireGracePeriod);
            }
        }

        var added = shards.ExceptBy(_running.Keys.Select(feed => feed.Shard.Id), shard => shard.Id)
            .Select(shard => new FeedState(shard, context.Platform, context.Token))
            .ToList();
        context.Status.SetFeeds([.. _running.Keys, .. added]);
        var spool = Math.Max(4 << 20, SpoolBytes / shards.Count);
        foreach (var state in added)
        {
            var feed = new Feed(context with { Token = state.Token }, state, _copies, spool);
            _running[state] = Workers.Start(feed.Run);
        }
    }

    /// <summary>Waits for the feeds to exit. The caller must cancel the context's token first.</summary>
    public void Dispose()
    {
        _running.Keys.ToList().ForEach(AwaitAndRemove);
        _copies.Dispose();
    }

    void AwaitAndRemove(FeedState feed)
    {
        _running[feed].Await();
        _running.Remove(feed);
        feed.Dispose();
    }
}
