using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Features;

/// <summary>Adds features to the world of another seed, with all of its faults.</summary>
public static class FeatureWalk
{
    public const ulong FirstSeed = 5_000_000;

    /// <summary>So many seeds in a row draw every group of features.</summary>
    public const int Round = 7;

    static readonly Action<Draft>[] Groups =
    [
        BackupWalk.AddRestore, BackupWalk.AddBackups, FollowWalk.Add, CapacityWalk.AddAutoscaling, ModuleWalk.Add,
        OptionWalk.AddOptions, OptionWalk.AddOperation,
    ];

    public static Scenario Draw(ulong seed, Random random)
    {
        var kind = random.Next(24) switch
        {
            0 => TlsWalk.FirstSeed,
            1 => ExposureWalk.FirstSeed,
            2 or 3 => AddressWalk.FirstSeed,
            4 or 5 => FenceWalk.FirstSeed,
            _ => 0UL,
        };
        var draft = new Draft(ScenarioGenerator.Draw(kind + (seed % TlsWalk.FirstSeed)), random);
        foreach (var (index, add) in Groups.Index())
        {
            if (index == (int)(seed % Round) || draft.OneIn(6))
            {
                add(draft);
            }
        }

        // The other kinds have a walk of their own through these fields.
        if (kind == 0 && draft.OneIn(10))
        {
            OptionWalk.AddTlsOrAccess(draft);
        }

        if (Groups[seed % Round] == BackupWalk.AddBackups && draft.OneIn(2))
        {
            BackupWalk.AddRestoreInPlace(draft);
        }

        return draft.Finish(seed);
    }
}
