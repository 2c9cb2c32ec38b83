using Slotwise.Entities.Validation;

namespace Slotwise.Entities.Tests.Validation;

public sealed class ModuleRulesTests
{
    [Theory]
    [InlineData("/opt/lib_b+1.2.so", "--threads=4,*#", null)]
    [InlineData("b.so", "1", "path")]
    [InlineData("/opt/", "1", "path")]
    [InlineData("/my modules/b.so", "1", "path")]
    [InlineData("/b.so\n", "1", "path")]
    [InlineData("/$(X)/b.so", "1", "path")]
    [InlineData("/other/a.so", "1", "path")]
    [InlineData("/b.so", "", "args[0]")]
    [InlineData("/b.so", "secret word", "args[0]")]
    [InlineData("/b.so", "secret\"", "args[0]")]
    [InlineData("/b.so", "secret'", "args[0]")]
    [InlineData("/b.so", "secret\\", "args[0]")]
    [InlineData("/b.so", "secret\n", "args[0]")]
    [InlineData("/b.so", "$(secret)", "args[0]")]
    public void A_wrong_entry_is_named_without_its_arguments(string path, string argument, string? field)
    {
        RedisClusterModule[] load = [new() { Path = "/a.so" }, new() { Path = path, Args = [argument] }];
        var cluster = new RedisCluster
        {
            Metadata = new() { Name = "orders" },
            Spec = new() { Shards = 1, Image = "redis:8", Modules = new() { Load = load } },
        };

        RedisClusterValidation.TryValidate(cluster, out var errors);

        Assert.Equal(field is null ? [] : [$"spec.modules.load[1].{field}"], errors.Select(error => error.Field));
        Assert.DoesNotContain("secret", string.Concat(errors), StringComparison.Ordinal);
    }
}
