using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Users;

/// <summary>A user who restores the Secret may write the ACL file in any order, and leave lines out.</summary>
public sealed class ClientUsersTests
{
    static readonly AclUser Reader = new("reader", "", "+@read");
    static readonly AclUser Default = new(AclUser.Default, "", AclUser.AllRules);

    [Fact]
    public void The_first_password_is_that_of_the_user_default_wherever_it_stands()
    {
        var users = new ClientUsers([Reader, Default], []).WithFirstPassword("secret").Users;
        Assert.Equal([Reader, Default with { Login = ClientUsers.Hash("secret") }], users);
    }

    [Fact]
    public void A_file_without_the_user_default_stays_as_it_is() =>
        Assert.Equal([Reader], new ClientUsers([Reader], []).WithFirstPassword("secret").Users);
}
