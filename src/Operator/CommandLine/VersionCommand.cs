using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.CommandLine;

/// <summary><c>slotwise version</c>.</summary>
static class VersionCommand
{
    public static Command Build()
    {
        var command = new Command("version", "Prints the version of Slotwise and the API version that it serves");
        command.SetAction(result => result.InvocationConfiguration.Output.WriteLine($"slotwise {ProgramVersion.Text}, serves redis.slotwise.dev/v1beta1"));
        return command;
    }
}
