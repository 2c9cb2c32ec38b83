using System.CommandLine.Completions;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace Slotwise.Tools.CommandLine;

/// <summary>Describes a mistyped command line in one line with a suggestion, in place of a page of help.</summary>
static class UsageError
{
    /// <summary>Returns null if the command line is valid, or if the library's own output is wanted.</summary>
    public static string? Find(ParseResult result)
    {
        var command = result.CommandResult.Command;

        // The operator reads the library's errors in the logs of hidden commands, to detect a wrong image.
        // A command group without any argument prints its help.
        var isHidden = PathOf(result).Any(one => one.Hidden);
        var isBareGroup = command.Action is null && result.UnmatchedTokens is [];
        if (isHidden || isBareGroup)
        {
            return null;
        }

        if (command.Action is null && result.Action is ParseErrorAction)
        {
            var commands = command.Subcommands.Where(one => !one.Hidden).Select(one => one.Name);
            return Unrecognized(result, result.UnmatchedTokens[0], commands);
        }

        if (FindUnknownOption(result) is { } option)
        {
            return Unrecognized(result, option, command.Options.Where(one => !one.Hidden).Select(one => one.Name));
        }

        return result is { Action: ParseErrorAction, Errors: [var error, ..] } ? Describe(result, error) : null;
    }

    /// <summary>The parser takes an unknown option for a missing NAME or POD, which never begins with a dash.</summary>
    static string? FindUnknownOption(ParseResult result) => result.CommandResult.Children.OfType<ArgumentResult>()
        .Where(argument => argument.Argument.Name is "NAME" or "POD")
        .SelectMany(argument => argument.Tokens.Select(token => token.Value))
        .Concat(result.Action is ParseErrorAction ? result.UnmatchedTokens : [])
        .FirstOrDefault(token => token is ['-', _, ..]);

    static string Unrecognized(ParseResult result, string token, IEnumerable<string> candidates) =>
        $"Unrecognized command or argument '{token}'. "
        + (Spelling.Suggest(token.Split('=')[0], candidates) is { } meant
            ? $"Did you mean {meant}?"
            : SeeHelp(result));

    static string Describe(ParseResult result, ParseError error)
    {
        if (error.SymbolResult is OptionResult { Tokens: [{ Value: var value }] } given
            && given.Option.GetCompletions(CompletionContext.Empty).Select(one => one.Label).ToList() is [_, ..] known
            && !known.Contains(value))
        {
            return $"{given.Option.Name}: '{value}' not recognized. " + (Spelling.Suggest(value, known) is { } meant
                ? $"Did you mean {meant}?"
                : $"Use one of {string.Join(", ", known)}.");
        }

        return $"{error.Message.ReplaceLineEndings(" ").TrimEnd('.')}. {SeeHelp(result)}";
    }

    static string SeeHelp(ParseResult result) =>
        $"See slotwise {string.Concat(PathOf(result).Select(command => $"{command.Name} "))}--help";

    /// <summary>Returns the chosen command and its parents, outermost first and without the root.</summary>
    static Stack<Command> PathOf(ParseResult result)
    {
        Stack<Command> path = [];
        for (var at = result.CommandResult; at.Parent is CommandResult parent; at = parent)
        {
            path.Push(at.Command);
        }

        return path;
    }
}
