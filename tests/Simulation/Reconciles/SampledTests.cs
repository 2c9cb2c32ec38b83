using Slotwise.Simulation.Reconciles;
using Slotwise.Testing;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestMethodOrderer(typeof(SampledTests))]

namespace Slotwise.Simulation.Reconciles;

/// <summary>Every class in the folders below this one runs a <see cref="Sample"/> of its tests.</summary>
public sealed class SampledTests : ITestMethodOrderer
{
    public IReadOnlyCollection<TTestMethod?> OrderTestMethods<TTestMethod>(
        IReadOnlyCollection<TTestMethod?> testMethods)
        where TTestMethod : notnull, ITestMethod
    {
        TTestMethod?[] all = [.. testMethods.OrderBy(test => test?.MethodName, StringComparer.Ordinal)];
        var folder = all[0]!.TestClass.TestClassNamespace!;
        return folder.Contains(".Reconciles.", StringComparison.Ordinal) ? [.. Sample.Of(all)] : all;
    }
}
