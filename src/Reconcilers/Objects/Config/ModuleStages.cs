namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// How far each module has progressed in being added to or removed from the cluster. start.sh reads this file along
/// with the ACL file, so the stages also apply to a server that starts while no operator runs.
/// </summary>
/// <param name="Text">One line for each module, with its file name and its stage.</param>
public sealed record ModuleStages(string Text)
{
    public static readonly ModuleStages None = new("");

    public IEnumerable<string> Files => Lines.Select(words => words[0]);

    IEnumerable<string[]> Lines => Text.Split('\n').Select(line => line.Split(' ')).Where(words => words.Length == 2);

    /// <summary>How far a module is in being added or removed. One that is not listed is just being added.</summary>
    public ModuleStage this[string file] =>
        Enum.TryParse<ModuleStage>(Lines.FirstOrDefault(words => words[0] == file)?[1], out var stage)
            ? stage
            : ModuleStage.Arriving;

    public static ModuleStages Read(V1Secret? secret) => CredentialKeys.Modules.Read(secret) ?? None;

    public static ModuleStages Of(IEnumerable<(string File, ModuleStage Stage)> modules) =>
        new(string.Concat(modules.Select(module => $"{module.File} {module.Stage}\n").Order(StringComparer.Ordinal)));
}

/// <summary>
/// How far a module is in being added or removed. Clients may use it only while it is <see cref="Open"/>. start.sh
/// depends on these names.
/// </summary>
public enum ModuleStage
{
    /// <summary>The module is being added, and some servers may still lack it.</summary>
    Arriving,

    /// <summary>Clients may use the module: all servers have it, and none starts without it.</summary>
    Open,

    /// <summary>
    /// The module is being removed, and clients are denied its commands. Its keys may still exist, so no server starts
    /// without it.
    /// </summary>
    Closing,

    /// <summary>The module is being unloaded: it has no keys, and servers may start without it.</summary>
    Leaving,
}
