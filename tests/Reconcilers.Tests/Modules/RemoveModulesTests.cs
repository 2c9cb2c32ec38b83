using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Users;
using static Slotwise.Reconcilers.Objects.ModuleStage;
using static Slotwise.Reconcilers.Tests.Modules.GivenModules;

namespace Slotwise.Reconcilers.Tests.Modules;

public sealed class RemoveModulesTests
{
    const string Searches = "search the masters for keys of tally.so";
    const string Waits = "waits: RemovingModule";

    static readonly RuleTable Table = new(RemoveModules.Plan)
    {
        { "the module is wanted", Loaded(Open) },
        { "the module is removed", Unwanted(Open), Searches, Waits },
        { "a replica is silent", Unwanted(Open).Silent("orders-0-1"), Searches, Waits },
        { "a master is silent", Unwanted(Open).Silent("orders-0-0"), Waits },
        { "a slot is open", Unwanted(Open).Server("orders-0-0", one => one.Migrating = [(1, "orders-1-0")]), Waits },
        { "a refusal holds nothing else back", Unwanted(Open).Searched(SearchProgress.Found), Searches },
        { "no shard has a replica", Unwanted(Open, replicas: 0), "refuses: ModuleNeedsReplica" },
        { "clients may still call the module", Unwanted(Closing).WithFiles(), Waits },
        { "a user was made by hand", Unwanted(Closing).WithFiles().Closed().HasApp("orders-1-1"), Waits },
        {
            "a restart would open the module",
            Unwanted(Closing).Closed(),
            "refresh the files of orders-0-0", "refresh the files of orders-0-1",
            "refresh the files of orders-1-0", "refresh the files of orders-1-1", Waits
        },
        { "the module is closed for good", Unwanted(Closing).WithFiles().Closed(), Searches, Waits },
        { "the module may go", Unwanted(Leaving) },
    };

    public static IEnumerable<TheoryDataRow<string>> Situations => Table.Rows;

    [Theory]
    [MemberData(nameof(Situations))]
    public void Decides(string situation) => Table.Check(situation);
}
