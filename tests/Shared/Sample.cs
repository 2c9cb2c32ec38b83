using Xunit.Sdk;
using Xunit.v3;

[assembly: TestMethodOrderer(typeof(Slotwise.Testing.Sample))]
[assembly: TestCaseOrderer(typeof(Slotwise.Testing.Sample))]

namespace Slotwise.Testing;

/// <summary>
/// The part of the repetitive tests that runs if SLOTWISE_ONE_IN is above 1, as in CI. The seed chooses it, so each
/// commit has another. Every class in the areas of the single reconciles runs that share of its tests and their rows.
/// Of the rows that differ only in the real server or the shell, one runs.
/// </summary>
sealed class Sample : ITestMethodOrderer, ITestCaseOrderer
{
    public static readonly int Seed = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_SEED") ?? "1", null);

    static readonly int OneIn = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_ONE_IN") ?? "1", null);
    static readonly string[] Programs = ["shell", "product", "version", "server", "from", "to"];

    /// <summary>One in SLOTWISE_ONE_IN of these, and at least one.</summary>
    public static IEnumerable<T> Of<T>(IReadOnlyCollection<T> all) => Share(all, Seed);

    public IReadOnlyCollection<TMethod?> OrderTestMethods<TMethod>(IReadOnlyCollection<TMethod?> testMethods)
        where TMethod : notnull, ITestMethod => IsReconcile(testMethods.First()!.TestClass.TestClassName)
        ? [.. Of([.. testMethods.OrderBy(test => test!.MethodName, StringComparer.Ordinal)])]
        : DefaultTestMethodOrderer.Instance.OrderTestMethods(testMethods);

    public IReadOnlyCollection<TCase> OrderTestCases<TCase>(IReadOnlyCollection<TCase> testCases)
        where TCase : notnull, ITestCase
    {
        TCase[] rows = [.. testCases.OrderBy(row => row.TestCaseDisplayName, StringComparer.Ordinal)];
        if (IsReconcile(rows[0].TestClassName!))
        {
            // With the seed that chose the test, it would always have the same rows.
            return [.. Share(rows, Seed / OneIn)];
        }

        // The name's length varies the choice between tests, so that a run still has every server.
        var turn = Seed + rows[0].TestMethodName!.Length;
        return OneIn > 1 && rows[0].Traits.ContainsKey("Needs")
            ? [.. rows.GroupBy(row => Situation(row)).Select(alike => alike.ElementAt(turn % alike.Count()))]
            : rows;
    }

    static IEnumerable<T> Share<T>(IReadOnlyCollection<T> all, int seed)
    {
        var step = Math.Min(OneIn, all.Count);
        return all.Where((_, index) => index % step == seed % step);
    }

    static bool IsReconcile(string className) => className.Split('.') is [_, "Simulation", "Reconciles", _, _];

    static string Situation(ITestCase test) => test is XunitTestCase row
        ? SerializationHelper.Instance.Serialize(row.TestMethodArguments
            .Where((_, index) => !Programs.Contains(row.TestMethod.Parameters.ElementAt(index).Name))
            .ToArray())
        : test.UniqueID;
}
