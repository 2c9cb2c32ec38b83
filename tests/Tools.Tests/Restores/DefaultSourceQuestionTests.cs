using Slotwise.Entities;
using Slotwise.Tools.CommandLine;
using Slotwise.Tools.Restores;

namespace Slotwise.Tools.Tests.Restores;

public sealed class DefaultSourceQuestionTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_no_on_a_terminal_stops_the_restore(bool? answer)
    {
        var errors = new StringWriter();
        var spec = new RedisRestoreSpec { Cluster = "orders", From = new() { Id = "latest" } };

        var error = await Record.ExceptionAsync(() =>
            DefaultSourceQuestion.ConfirmAsync(spec, errors, answer is { } given ? _ => Task.FromResult(given) : null));

        Assert.Contains("orders gets every key", $"{errors}");
        Assert.Equal(answer == false ? typeof(UserErrorException) : null, error?.GetType());
    }
}
