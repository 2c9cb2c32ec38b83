using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Users;

public sealed class ReadOnlyAclTests
{
    [Theory]
    [InlineData("~* +@all", true)]
    [InlineData("allcommands -@dangerous", true)]
    [InlineData("+@read", false)]
    [InlineData("+@all -@write", false)]
    [InlineData("+@search -FT.CREATE", false)]
    [InlineData("+@read (~tmp:* +@all +get)", false)]
    public void A_closed_user_keeps_the_right_to_build_indexes_and_does_not_gain_it(string rules, bool may) =>
        Assert.Equal(may, new AclUser("app", "", rules).MayCall(new("ft.create", true, ["@write", "@search"])));
}
