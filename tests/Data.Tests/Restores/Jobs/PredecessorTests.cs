using Slotwise.Data.History.Format;

namespace Slotwise.Data.Tests.InPlace;

public sealed class PredecessorTests : InPlaceTest
{
    static readonly DateTimeOffset Now = new(2027, 1, 12, 9, 41, 7, TimeSpan.Zero);

    [Theory]
    [InlineData("orders", -1, false, true)]
    [InlineData("orders", -1, true, true)]
    [InlineData("orders", 1, false, false)]
    [InlineData("orders-eu", -1, false, false)]
    [InlineData("orders-eu", -1, true, false)]
    public void A_store_tells_of_an_earlier_cluster_of_the_same_name(string name, int day, bool isHistory, bool tells)
    {
        var owner = BackupOwner.Of("orders", "shop/new", Now);
        var other = BackupOwner.Of(name, "shop/old", Now.AddDays(day));
        var search = new SourceSearch(new(Store.Store, null), default);
        Store.Store.Put($"{BackupOf(owner)}/manifest.json", new byte[1], default);
        Assert.False(search.HasPredecessor(BackupOf(owner)));

        var file = isHistory ? HistoryNames.OfIndex(other, "12345678", 1) : $"{BackupOf(other)}/manifest.json";
        Store.Store.Put(file, new byte[1], default);

        Assert.Equal(tells, search.HasPredecessor(BackupOf(owner)));
        Assert.Equal(tells, search.HasPredecessor(HistoryNames.OfMoment(owner, Now.ToUnixTimeSeconds(), "12345678")));
    }

    static string BackupOf(BackupOwner owner) => $"{new BackupId(owner, Now, IsPinned: false)}";
}
