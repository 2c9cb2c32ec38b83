using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Simulation.Reconciles.Configuration;

public sealed class UnloadedModuleTests
{
    [Theory]
    [InlineData("redis:8.0", true, true)]
    [InlineData("docker.io/library/redis:8.0", true, true)]
    [InlineData("example.com/own/redis:8.0", true, false)]
    [InlineData("redis:7.0", true, false)]
    [InlineData("redis:8.0", false, false)]
    public void The_name_of_the_image_tells_where_the_scripts_do_not(string image, bool isEarlier, bool isReported)
    {
        var world = ClusterCase.Formed(
            1, 0, spec => spec with { Image = image }, scripts: isEarlier ? ReleasedScripts.Second : null);

        world.Pass();

        Assert.Equal(isReported, world.Events.Exists(line => line.Contains("spec.modules.fromImage")));
    }
}
