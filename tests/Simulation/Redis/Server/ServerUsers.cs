using System.Security.Cryptography;
using System.Text;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>The ACL users of a server. Rules are kept as they are given; only a few of them count.</summary>
public sealed class ServerUsers
{
    const string NoPassword = "nopass";

    readonly SortedDictionary<string, User> _users = new(StringComparer.Ordinal);

    /// <summary>Why no server starts with the file that was read; null where servers do.</summary>
    public string? Error { get; private set; }

    /// <summary>The rules of all users.</summary>
    public IEnumerable<string> Rules => _users.Values.SelectMany(user => user.Rules);

    /// <summary>Reads an ACL file.</summary>
    public static ServerUsers Read(string file)
    {
        var users = new ServerUsers();
        foreach (var line in file.Split('\n'))
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["user", var name, .. var words])
            {
                users.Error ??= users.Set(name, words);
            }
        }

        return users;
    }

    public static string Hash(string password) => $"#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)))}";

    /// <summary>Whether a connection that gives no password is this user.</summary>
    public bool LetsInWithoutPassword(string name) => _users.GetValueOrDefault(name) is { IsOn: true } user && user.Login.Contains(NoPassword);

    public bool LetsIn(string name, string password) =>
        LetsInWithoutPassword(name) || (_users.GetValueOrDefault(name) is { IsOn: true } user && user.Login.Contains(Hash(password)));

    /// <summary>The users that are not the operator's own.</summary>
    public IEnumerable<string> ClientNames => _users.Keys.Where(name => name is not (Credentials.OperatorUser or Credentials.ReplicationUser));

    /// <summary>Whether there is a user with exactly these rules who logs in with this password and no other, or, where it is empty, without one.</summary>
    public bool Has(string name, string password, string rules, bool mayBeClosed = false) =>
        _users.GetValueOrDefault(name) is { IsOn: true, Login: [var login] } user
        && login == (password.Length == 0 ? NoPassword : Hash(password))
        && string.Join(' ', user.Rules) is var actual
        && (actual == rules || (mayBeClosed && actual.StartsWith($"{rules} -", StringComparison.Ordinal)));

    /// <summary>Whether a user may send an ACL command, such as <c>ACL LIST</c>.</summary>
    public bool AllowsAcl(string name, string command) =>
        _users.GetValueOrDefault(name) is { } user && (user.Rules.Contains("+@all") || user.Rules.Contains($"+{command.Replace(' ', '|').ToLowerInvariant()}"));

    /// <summary>Whether the last rule that names the command denies it.</summary>
    public bool DeniesByName(string name, string command) =>
        _users.GetValueOrDefault(name)?.Rules.LastOrDefault(rule => rule[1..] == command) is ['-', ..];

    public bool IsOn(string name) => _users.GetValueOrDefault(name) is { IsOn: true };

    public bool HasRule(string name, string rule) => _users.GetValueOrDefault(name)?.Rules.Contains(rule) == true;

    /// <summary>Whether a client with the right password may SET.</summary>
    public bool LetClientsWrite => IsOn(AclUser.Default) && !HasRule(AclUser.Default, "-@write");

    public bool LetClientsRead => IsOn(AclUser.Default) && !HasRule(AclUser.Default, "-@read");

    /// <summary>A module's command is in no category, so only its name or its keys close it.</summary>
    public bool LetClientsCall(ServerModule module) =>
        IsOn(AclUser.Default) && !HasRule(AclUser.Default, $"-{module.Command}") && !HasRule(AclUser.Default, "%R~*");

    public bool HasSelectorFor(string name, string command) =>
        _users.GetValueOrDefault(name)?.Rules is [.., ['(', ..] last]
        && last[1..^1].Split(' ').Contains($"+{command.Replace(' ', '|')}", StringComparer.OrdinalIgnoreCase);

    /// <summary>ACL SETUSER: all of the words, or none.</summary>
    /// <returns>The error; null for none.</returns>
    public string? Set(string name, IReadOnlyList<string> words)
    {
        var user = _users.GetValueOrDefault(name) ?? User.New;
        foreach (var word in words)
        {
            switch (word)
            {
                case "reset":
                    user = User.New;
                    break;
                case "on" or "off":
                    user = user with { IsOn = word == "on" };
                    break;
                case "resetpass":
                    user = user with { Login = [] };
                    break;
                case NoPassword:
                    user = user with { Login = [NoPassword] };
                    break;
                case ['#', ..]:
                    user = user with { Login = [.. user.Login.Where(other => other != NoPassword), word] };
                    break;
                case "clearselectors":
                    user = user with { Rules = [.. user.Rules.Where(rule => rule[0] != '(')] };
                    break;
                case "-@all" when user.Rules is [.., "resetkeys", "resetchannels"]:
                    user = user with { Rules = [] };
                    break;
                case "+no-such-command":
                    return $"ERR Error in ACL SETUSER modifier '{word}': Unknown command or category name in ACL";
                default:
                    user = user with { Rules = [.. user.Rules, word] };
                    break;
            }
        }

        _users[name] = user;
        return null;
    }

    /// <summary>How many of them there were.</summary>
    public int Delete(IEnumerable<string> names) => names.Count(_users.Remove);

    /// <summary>ACL LIST. Redis 7.0 writes rules in an order of its own, and later versions one word more.</summary>
    public IEnumerable<string> List(ServerProfile profile) =>
        from user in _users
        let rules = profile == ServerProfile.Redis70 ? user.Value.Rules.Reverse() : user.Value.Rules.Prepend("sanitize-payload")
        select string.Join(' ', ["user", user.Key, user.Value.IsOn ? "on" : "off", .. user.Value.Login, .. rules]);

    sealed record User(bool IsOn, string[] Login, string[] Rules)
    {
        public static readonly User New = new(false, [], []);
    }
}
