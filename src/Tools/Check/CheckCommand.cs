using Slotwise.Applications;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Check;

/// <summary><c>slotwise check NAME</c>: verifies that a cluster returns what a client writes to it.</summary>
static class CheckCommand
{
    const int MaxKeys = 10_000_000;

    public static Command Build()
    {
        var cluster = new ClusterArgument();
        var keys = new Option<int>("--keys")
        {
            Description = "How many keys to write, read back and remove; they have a prefix that nothing else has",
            HelpName = "N",
            DefaultValueFactory = _ => 1000,
        }.Within(1, MaxKeys);

        var command = new Command("check", "Writes keys to a RedisCluster, as an application would, and reads every one back") { keys };
        cluster.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            await using var reader = await cluster.OpenAsync(result, cancellationToken);
            var snapshot = await reader.ReadAsync(cancellationToken);
            var credentials = await reader.FindClientLoginAsync(cancellationToken);
            try
            {
                return await CheckAsync(
                    snapshot,
                    credentials,
                    result.GetValue(keys),
                    result.InvocationConfiguration.Output,
                    cancellationToken);
            }
            catch (RedisException error)
            {
                throw new UserErrorException($"the check failed: {error.Message}", error);
            }
        });
        return command;
    }

    static async Task<int> CheckAsync(
        ClusterSnapshot snapshot,
        RedisCredentials? credentials,
        int keys,
        TextWriter output,
        CancellationToken cancellationToken)
    {
        var seeds = snapshot.Seeds;
        if (seeds.Count == 0)
        {
            throw new UserErrorException($"{ClusterText.Headline(snapshot)}: no pod has an address yet");
        }

        var start = TimeProvider.System.GetTimestamp();
        var options = ApplicationClientOptions.Default with { Remap = snapshot.MapEndpoint };
        await using var client = await ApplicationClient.ConnectAsync(seeds, credentials, options, cancellationToken);
        var returned = await new KeyCheck(client, $"slotwise-check:{Guid.NewGuid():N}:").RunAsync(keys, cancellationToken);
        var seconds = TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        var line = $"{returned:N0} of {Plural.WithSeparators(keys, "key")} came back as "
            + $"{Plural.Word(keys, "it was", "they were")} written, in {seconds:0.0} s";
        if (returned < keys)
        {
            throw new UserErrorException(line);
        }

        output.WriteLine(line);
        return 0;
    }
}
