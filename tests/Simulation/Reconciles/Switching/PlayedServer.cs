using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles.Switching;

/// <summary>
/// A server of the source, without cluster mode. Its one key counts the writes, and outlasts a restart. Its settings
/// do so only after CONFIG REWRITE.
/// </summary>
sealed class PlayedServer(string name, bool allowsConfig, PlayedServer? replica = null)
{
    readonly SortedDictionary<int, string> _clients = [];
    int _lastClient;
    int _starts;
    int _bar;
    int _barInFile;
    long _writesAtStart;

    public string Name => name;

    public PlayedServer? Replica => replica;

    public string RunId => $"{name}-{_starts}";

    public bool IsUp { get; private set; } = true;

    public bool IsOpen => IsUp && _bar == 0;

    public long Writes { get; private set; }

    public void TryWrite() => Writes += IsOpen ? 1 : 0;

    public void End()
    {
        IsUp = false;
        _starts++;
        _clients.Clear();
        _bar = _barInFile;
        _writesAtStart = Writes;
    }

    public void Start() => IsUp = true;

    public int Accept()
    {
        _clients[++_lastClient] = "";
        return _lastClient;
    }

    public bool Has(int client) => _clients.ContainsKey(client);

    public RespValue Answer(int client, RedisCommand command)
    {
        switch (command.Name)
        {
            case "INFO":
                return RespValue.Text(Describe().Replace(" ", "\r\n", StringComparison.Ordinal));
            case var _ when !allowsConfig:
                return RespValue.Error("NOPERM this user has no permissions to run that command");
            case "CONFIG GET":
                return RespValue.Array(RespValue.Text(ReadOnlyMarker.Directive), RespValue.Text($"{_bar}"));
            case "CONFIG SET":
                _bar = command.ArgumentText(2) == ReadOnlyMarker.Directive
                    ? int.Parse(command.ArgumentText(3), null)
                    : _bar;
                return RespValue.Ok;
            case "CONFIG REWRITE":
                _barInFile = _bar;
                return RespValue.Ok;
            case "CLIENT SETNAME":
                _clients[client] = command.ArgumentText(2);
                return RespValue.Ok;
            case "CLIENT LIST":
                return RespValue.Text(string.Join('\n', _clients.Select(one => $"id={one.Key} name={one.Value}")));
            case "CLIENT KILL":
                var other = int.Parse(command.ArgumentText(3), null);
                return RespValue.Integer(other != client && _clients.Remove(other) ? 1 : 0);
            default:
                throw new NotSupportedException(command.Name);
        }
    }

    string Describe() =>
        $"redis_version:7.0.15 redis_mode:standalone run_id:{RunId} config_file:/etc/redis.conf "
        + $"rdb_changes_since_last_save:{Writes - _writesAtStart} role:{(replica is null ? "slave" : "master")} "
        + (replica is { IsUp: true } ? $"connected_slaves:1 slave0:ip={replica.Name},port=6379,state=online " : "");
}
