namespace Slotwise.Entities.Validation;

/// <summary>Allows only paths and arguments that the kubelet, a shell and a server all read literally.</summary>
static class ModuleRules
{
    const int MaxArgumentsLength = 1024;

    public static IEnumerable<FieldError> Check(RedisClusterModules? modules) =>
        from entry in (modules?.Load ?? []).Index()
        from error in Check($"spec.modules.load[{entry.Index}]", entry.Item, modules!.Load.Take(entry.Index)).Take(1)
        select error;

    static IEnumerable<FieldError> Check(
        string field, RedisClusterModule module, IEnumerable<RedisClusterModule> earlier)
    {
        if (module.Path is not ['/', .., not '/'] || !module.Path.All(IsPathCharacter))
        {
            yield return new(
                $"{field}.path", module.Path, "must be the absolute path of a file, of letters, digits and / . _ + -");
        }

        if (earlier.Any(other => Path.GetFileName(other.Path) == Path.GetFileName(module.Path)))
        {
            yield return new($"{field}.path", module.Path, "has the file name of an earlier entry: remove one of them");
        }

        // The error omits the argument, as it may be a password.
        foreach (var (index, _) in module.Args.Index().Where(argument => !IsWord(argument.Item)))
        {
            yield return new(
                $"{field}.args[{index}]",
                "set",
                "must be one word of ASCII, without spaces, line breaks, quotes, backslashes and $: "
                + "give each word an entry of its own, or set the module's setting in spec.config");
        }

        if (module.Args.Sum(argument => argument.Length) is > MaxArgumentsLength and var length)
        {
            yield return new(
                $"{field}.args",
                $"{length} characters",
                $"may have {MaxArgumentsLength}: set the module's settings in spec.config");
        }
    }

    static bool IsPathCharacter(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '_' or '+' or '-';

    static bool IsWord(string argument) => argument is { Length: > 0 }
        && argument.All(letter => letter is > ' ' and <= '~' and not ('"' or '\'' or '\\' or '$'));
}
