using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Copies a master's functions before its feed confirms writes, after which the source may go away.</summary>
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
