using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Cluster;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>The modules with which a server starts, as prepare_modules of dataset.sh chooses them.</summary>
sealed class StartModules(ContainerStart start)
{
    const string File = "modules";

    readonly string[] _stages = StartFiles.ReadCredential(start, File)?.Split('\n') ?? [];

    public List<ServerModule> Loaded { get; } = [];

    public string? PidFile => Loaded.Count == 0 ? null
        : string.Concat(Loaded.Select(module => $"/loads,{module.File}"))
            + (Exists(ServerModule.Json) ? $"/brings,{ServerModule.Json.File}/lacks" : "/lacks");

    Volume Data => start.Volumes[ClusterNames.DataVolume];

    /// <returns>Why the script refuses to start the server; null if it does not.</returns>
    public string? Choose(StartGate gate)
    {
        foreach (var line in ModuleVariable.Of(start.Pod.Spec).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var path = line == "image" ? ServerModule.Json.Path : line.Split(' ')[0];
            if (ServerModule.All.Where(Exists).FirstOrDefault(one => one.Path == path) is not { } module)
            {
                return $"{path} does not exist";
            }

            Loaded.Add(module);
        }

        if (ServerModule.All.Except(Loaded).FirstOrDefault(one => Is(one, "Open") || Is(one, "Closing")) is { } needed)
        {
            return $"the cluster may have keys of {needed.File}, which this pod lacks";
        }

        KeepThoseOfVolume(gate);
        Data.TryWrite(File, Loaded);
        return null;
    }

    /// <summary>Keeps clients from the modules that are not open.</summary>
    public void Close(ServerUsers users)
    {
        var names = users.ClientNames.Where(name => !name.StartsWith("slotwise-", StringComparison.Ordinal)).ToList();
        foreach (var module in Loaded.Where(one => !Is(one, "Open")))
        {
            string[] rules = [$"-{module.Command}", "-restore", "-restore-asking", $"(~slotwise-closed:{module.File})"];
            names.ForEach(name => users.Set(name, rules));
        }
    }

    void KeepThoseOfVolume(StartGate gate)
    {
        var lacking = (Data.Read(File) as List<ServerModule> ?? []).Except(Loaded).ToList();
        if (lacking.Count == 0 || !gate.HasDump)
        {
            return;
        }

        var table = NodesFile.Read(Data);
        var master = table?.Nodes.FirstOrDefault(node => node.Id == (table.MasterId ?? table.MyId));
        if (master is { Slots.IsEmpty: true, Master: null } || gate.Masters.Any(HasModulesOf))
        {
            Data.Delete(AppendOnlyFile.Name);
        }
        else
        {
            Loaded.AddRange(lacking.Where(Exists));
        }
    }

    bool HasModulesOf(ServerProcess master) => master.Setup.Modules.Except(Loaded).All(one => Is(one, "Leaving"));

    bool Is(ServerModule module, string stage) => _stages.Contains($"{module.File} {stage}");

    bool Exists(ServerModule module) =>
        module != ServerModule.Json || start.Container.Image!.StartsWith("redis:8", StringComparison.Ordinal);
}
