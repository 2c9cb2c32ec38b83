namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The scripts of one release in a cluster's ConfigMap. A set never changes, so a running pod keeps its scripts
/// whichever operator is installed. Set 0 has the plain names. A later set has keys such as
/// <c>scripts-1.start.sh</c>, and a pod template that asks for the set mounts them over the plain names.
/// </summary>
/// <param name="Number">The set's sequence number within its cluster.</param>
/// <param name="IsUntried">Whether no pod has been ready with these scripts yet.</param>
public sealed record ScriptSet(int Number, PodScripts Scripts, bool IsUntried = false)
{
    const string Prefix = "scripts-";

    public ScriptAnnotation Annotation => new(Number, Scripts.Hash, IsUntried);

    /// <summary>The ConfigMap entries that store this version of the pod scripts, one for each script.</summary>
    public IEnumerable<KeyValuePair<string, string>> Entries =>
        Scripts.Files.Select(file => KeyValuePair.Create(KeyOf(Number, file.Key), file.Value));

    public static string KeyOf(int number, string script) =>
        number == 0 ? script : string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number}.{script}");

    /// <summary>Reads all versions of the pod scripts in a ConfigMap, ordered by number.</summary>
    /// <param name="own">This release's scripts. They replace a version that was edited by hand.</param>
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
               select new ScriptSet(number, isEdited ? own : found, IsUntried: entry?.IsUntried == true),
        ];
    }

    /// <summary>Returns the script version number in a ConfigMap key; null unless the key names a start.sh.</summary>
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
