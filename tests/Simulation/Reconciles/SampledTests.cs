using Slotwise.Simulation.Reconciles;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestMethodOrderer(typeof(SampledTests))]

namespace Slotwise.Simulation.Reconciles;

/// <summary>
/// With SLOTWISE_ONE_IN=3, every class runs a third of its tests, and at least one. The seed says which.
/// </summary>
public sealed class SampledTests : ITestMethodOrderer
{
    static readonly int OneIn = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_ONE_IN") ?? "1", null);
    static readonly int Seed = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_SEED") ?? "1", null);

    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(
        IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod
    {
        var step = Math.Min(OneIn, testMethods.Count);
        return [.. testMethods.OrderBy(test => test?.MethodName, StringComparer.Ordinal)
            .Where((_, index) => index % step == Seed % step)];
    }
}
