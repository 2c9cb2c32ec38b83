using System.Text;
using Slotwise.Redis.Relays;

namespace Slotwise.Redis.Tests.Relays;

[Trait("Needs", "Linux")]
public sealed class RequestScannerTests
{
    [Theory]
    [InlineData("*2\r\n$7\r\nCLUSTER\r\n$5\r\nslots\r\n", "Slots")]
    [InlineData("*0\r\n*3\r\n$7\r\ncluster..$5\r\nnodes\r\n$0\r\n\r\n", "Nodes")]
    [InlineData("*1\r\n$12\r\nSUNSUBSCRIBE\r\n", "ShardUnsubscribe")]
    [InlineData("\r\n cluster 'shards'\n", "Shards")]
    [InlineData("*-1\r\n", "Uncountable")]
    [InlineData("*1\r\n$-1\r\n", "Uncountable")]
    [InlineData("*1\r\n=4\r\n", "Uncountable")]
    [InlineData("*1\n", "Uncountable")]
    [InlineData("*111111111111111111111111111111", "Uncountable")]
    public void A_request_is_the_same_however_it_is_cut(string wire, string kind)
    {
        for (var size = 1; size <= wire.Length; size++)
        {
            var conversation = new ReplyTracker();
            var scanner = new RequestScanner(conversation);
            foreach (var piece in Encoding.ASCII.GetBytes(wire).Chunk(size))
            {
                scanner.Scan(piece);
            }

            Assert.Equal(kind, conversation.OldestPending.ToString());
            Assert.NotEqual(conversation.HasLostTrack, scanner.IsBetweenRequests);
        }
    }
}
