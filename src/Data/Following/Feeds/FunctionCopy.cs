using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>
/// Copies a source master's function libraries to the standby. This runs before that master's writes are reported as
/// synced, because the source may go away after that.
/// </summary>
static class FunctionCopy
{
    public static void Run(FollowContext context, FeedState feed, SourceMaster master)
    {
        feed.RecordFunctions(Libraries.Read(master.Server, context.Token));
        try
        {
            context.CopyFunctions();
        }
        catch (TransferException)
        {
            // Keys continue to replicate. FollowLoop retries copying the function libraries, and reports the error.
        }
    }
}
