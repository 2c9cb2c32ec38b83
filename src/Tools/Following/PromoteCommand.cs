using Slotwise.Tools.Live;
using Slotwise.Tools.NamespaceChecks;

namespace Slotwise.Tools.Following;

/// <summary>
/// <c>slotwise promote NAME</c>: sets <c>spec.follow.promote</c>, as a change in Git would, and waits.
/// </summary>
static class PromoteCommand
{
    public static Command Build()
    {
        var name = new Argument<string>("NAME") { Description = "A RedisCluster with spec.follow" };
        var stopped = new Option<bool>("--writers-stopped")
        {
            Description = "Confirm that nobody writes the moving keys, where the source cannot be kept read-only",
        };
        var force =
            new Option<bool>("--force") { Description = "For a source that is gone: what has not arrived is lost" };
        var accept = new Option<string[]>("--accept")
        {
            Description = "Switch over despite the findings with these ids",
            HelpName = "ID,...",
        };
        var where = new LiveOptions();
        var command = new Command("promote", "Makes the source read-only, then makes the cluster writable")
        {
            name, stopped, force, accept,
        };
        where.AddTo(command);
        command.SetAction(async (result, token) =>
        {
            var mode = (result.GetValue(stopped), result.GetValue(force)) switch
            {
                (true, true) =>
                    throw new UserErrorException("--writers-stopped and --force exclude each other: give one"),
                (true, _) => Promotion.WritersStopped,
                (_, true) => Promotion.Force,
                _ => Promotion.CloseSource,
            };
            await using var live = where.Open(result, result.GetRequiredValue(name));
            var cluster = await live.ReadResourceAsync(token);
            var others = mode == Promotion.Force ? new() : await Neighbours.ReadAsync(live.Api, cluster, token);
            foreach (var warning in NeighbourCheck.Warn(cluster, others))
            {
                result.InvocationConfiguration.Error.WriteLine(
                    TextLayout.Wrap($"Preflight: {warning}", TextLayout.ErrorWidth));
            }

            using var api = live.Api.OpenForWriting();
            var run = new PromoteRun(api, cluster, result.InvocationConfiguration.Error, TimeProvider.System)
            {
                Width = TextLayout.ErrorWidth,
            };
            var outcome = await run.RunAsync(mode, result.GetValue(accept) ?? [], token);
            if (outcome.Reason == "HalfRestored")
            {
                throw new UserErrorException($"{live.Name.Name} was {outcome.Message}");
            }

            result.InvocationConfiguration.Output.WriteLine(
                TextLayout.Fit(CommandHints.AddContext($"{live.Name.Name} was {outcome.Message}.")));
        });
        return command;
    }
}
