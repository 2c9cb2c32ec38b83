using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCaseOrderer(typeof(Slotwise.Testing.Sample))]

namespace Slotwise.Testing;

/// <summary>
/// The part of repetitive tests that runs if SLOTWISE_ONE_IN is above 1, as in CI. The seed chooses it, so each commit
/// has another. As an orderer, it keeps one of the rows of a theory that differ only in the real server or the shell.
/// </summary>
sealed class Sample : ITestCaseOrderer
{
    public static readonly int Seed = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_SEED") ?? "1", null);
    public static readonly int OneIn = int.Parse(Environment.GetEnvironmentVariable("SLOTWISE_ONE_IN") ?? "1", null);

    static readonly string[] Programs = ["shell", "product", "version", "server", "from", "to"];

    /// <summary>One in <see cref="OneIn"/> of these, and at least one.</summary>
    public static IEnumerable<T> Of<T>(IReadOnlyCollection<T> all)
    {
        var step = Math.Min(OneIn, all.Count);
        return all.Where((_, index) => index % step == Seed % step);
    }

    public IReadOnlyCollection<TTestCase> OrderTestCases<TTestCase>(IReadOnlyCollection<TTestCase> testCases)
        where TTestCase : notnull, ITestCase
    {
        var rows = DefaultTestCaseOrderer.Instance.OrderTestCases(testCases);

        // The name's length varies the choice between tests, so that a run still has every server.
        return OneIn == 1
            ? rows
            : [.. from row in rows.OrderBy(row => row.TestCaseDisplayName, StringComparer.Ordinal)
                  group row by Situation(row) into alike
                  select alike.ElementAt((Seed + alike.First().TestMethodName!.Length) % alike.Count())];
    }

    static string Situation(ITestCase test)
    {
        if (test is not XunitTestCase row || !test.Traits.ContainsKey("Needs"))
        {
            return test.UniqueID;
        }

        var others = row.TestMethodArguments.Zip(row.TestMethod.Parameters)
            .Where(pair => !Programs.Contains(pair.Second.Name));
        return SerializationHelper.Instance.Serialize(others.Select(pair => pair.First).ToArray());
    }
}
