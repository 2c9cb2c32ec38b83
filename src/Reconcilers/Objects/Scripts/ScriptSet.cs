namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The scripts of one release in a cluster's ConfigMap. A set never changes, so a running pod keeps its scripts
/// whichever operator is installed. Set 0 has the plain names, which the pods of all releases mount. A later set has
/// keys such as <c>scripts-1.start.sh</c>, and a pod template that asks for the set mounts them over the plain names.
/// </summary>
/// <param name="Number">The set's sequence number within its cluster.</param>
/// <param name="IsUntried">Whether no pod has been ready with these scripts yet.</param>
public sealed record ScriptSet(int Number, PodScripts Scripts, bool IsUntried = false)
{
    const string Prefix = "scripts-";

    /// <summary>
    /// Whether the operator has just upgraded this set's gate.sh, so that some pods may still mount the old one.
    /// </summary>
    public bool HasNewGate { get; init; }

    /// <summary>When the new gate.sh was written to the ConfigMap; null until then.</summary>
    public DateTimeOffset? NewGateSince { get; init; }

    public ScriptAnnotation Annotation => new(Number, Scripts.Hash, IsUntried, NewGateSince);

    /// <summary>The entries of the ConfigMap.</summary>
    public IEnumerable<KeyValuePair<string, string>> Entries =>
        Scripts.Files.Select(file => KeyValuePair.Create(KeyOf(Number, file.Key), file.Value));

    public static string KeyOf(int number, string script) =>
        number == 0 ? script : string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number}.{script}");

    /// <summary>
    /// Reads a ConfigMap's script sets, ordered by number. Earlier releases wrote no annotation, so their scripts are
    /// accepted as they are, and only get the <see cref="ScriptMigrations"/>.
    /// </summary>
    /// <param name="own">The operator's scripts. They replace a set that was edited by hand.</param>
    public static IReadOnlyList<ScriptSet> ReadAll(V1ConfigMap map, PodScripts own)
    {
        var data = map.Data ?? new SortedDictionary<string, string>();
        var entries = ScriptAnnotation.Annotation.Read(map) ?? [];
        var numbers = data.Keys.Select(NumberOf).OfType<int>().Union(entries.Select(entry => entry.Number));
        return
        [
            .. from number in numbers.Order()
               let entry = entries.FirstOrDefault(entry => entry.Number == number)
               let found = Read(data, number, own)
               let isEdited = entry is not null && entry.Hash != found.Hash
               let scripts = isEdited || found == own ? own : ScriptMigrations.Apply(found, own)
               let since = entry?.NewGateSince
               select new ScriptSet(number, scripts, IsUntried: entry?.IsUntried == true)
               {
                   HasNewGate = since is not null || (!isEdited && scripts.SupportsNodeIds && !found.SupportsNodeIds),
                   NewGateSince = since,
               }
        ];
    }

    /// <summary>The set that a key of the ConfigMap belongs to; null unless the key is a start script.</summary>
    static int? NumberOf(string key) => key == ConfigMaps.StartScript ? 0
        : key.Split('-', '.') is [_, var digits, _, _]
            && Codecs.Count.Parse(digits) is { } number
            && key == KeyOf(number, ConfigMaps.StartScript) ? number
        : null;

    static PodScripts Read(IReadOnlyDictionary<string, string> data, int number, PodScripts own)
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var script in own.Files.Keys)
        {
            if (data.TryGetValue(KeyOf(number, script), out var text))
            {
                files[script] = text;
            }
        }

        return files.SequenceEqual(own.Files) ? own : new PodScripts(files);
    }
}
