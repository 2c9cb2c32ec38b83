using System.Collections.Immutable;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Redis.Commands;

/// <summary>What commands do once nothing speaks against them.</summary>
static class CommandTable
{
    public static void Execute(ServerProcess server, RedisCommand command, Action<RespValue> reply)
    {
        switch (command.Name)
        {
            case "MIGRATE":
                KeyMigration.Begin(server, command, reply);
                return;
            case "CLUSTER SETSLOT":
                server.Cluster.SetSlot(command, reply);
                return;
            case "WAIT" when command.ArgumentText(2) != "1" || server.World.Flood > 0:
                var replicas = server.Replication.Wait();
                server.After(Milliseconds(command, 2), () => reply(RespValue.Integer(replicas)));
                return;
            case "CLIENT PAUSE":
                server.Data.PauseClients(Milliseconds(command, 2));
                reply(RespValue.Ok);
                return;
            case "ACL LIST" when FatalValues.AbortsListing(server):
                server.Abort();
                return;
            default:
                reply(Execute(server, command));
                return;
        }
    }

    static RespValue Execute(ServerProcess server, RedisCommand command)
    {
        var name = command.Name;
        if (name.StartsWith("CLUSTER ", StringComparison.Ordinal))
        {
            return server.Cluster.Execute(command, name);
        }

        var keys = server.Data.Keys;
        return name switch
        {
            "HGETALL" when command.ArgumentText(1) == FollowKeys.Report =>
                keys.TryGet(FollowKeys.Report, out var report)
                ? RespValue.Array(RespValue.Text(FollowReport.Field), RespValue.Text(report.Text))
                : RespValue.Array(),
            "GET" => keys.TryGet(command.ArgumentText(1), out var value) ? RespValue.Text(value.Text) : RespValue.Null,
            "SET" => Set(server, command),
            "DEL" or "UNLINK" => Delete(server, CommandKeys.Of(command, name)),
            "EXISTS" => RespValue.Integer(CommandKeys.Of(command, name).Count(key => keys.TryGet(key, out _))),
            "TYPE" => RespValue.SimpleString(
                keys.TryGet(command.ArgumentText(1), out _) ? ServerModule.TypeOf(command.ArgumentText(1)) : "none"),
            "HLEN" => RespValue.Integer(
                keys.TryGet(command.ArgumentText(1), out var hash) ? hash.Size / TransferMemory.FieldBytes : 0),
            "DUMP" => keys.TryGet(command.ArgumentText(1), out var value) ? RespValue.Text(KeyDump.Of(value)) : RespValue.Null,
            "RESTORE" or "RESTORE-ASKING" => Restore(server, command),
            "SCAN" when command.ArgumentText(4) == "TYPE" && command.ArgumentText(5) != "string" =>
                RespValue.Array(RespValue.Text("0"), RespValue.Array()),
            "SCAN" when command.Arguments.Length == 4 => ModuleReplies.Scan(server),
            "MODULE" => ModuleReplies.List(server),
            "COMMAND LIST" => ModuleReplies.CommandsOf(server, command.ArgumentText(4)),
            "DBSIZE" => RespValue.Integer(keys.Count),
            "MEMORY USAGE" => keys.TryGet(command.ArgumentText(2), out var value) ? RespValue.Integer(Keyspace.SizeOf(command.ArgumentText(2), value)) : RespValue.Null,
            "MEMORY PURGE" => RespValue.Ok,
            "INFO" => RespValue.Text(InfoText.Of(server)),
            "BGREWRITEAOF" => server.Data.RewriteOnRequest(),
            "CONFIG GET" => GetConfig(server, command),
            "CONFIG SET" => SetConfig(server, command),
            "ACL LOAD" => LoadUsers(server),
            "ACL LIST" => RespValue.Array([.. server.Users?.List(server.Profile).Select(RespValue.Text) ?? []]),
            "ACL SETUSER" => server.Users?.Set(command.ArgumentText(2), [.. Texts(command, 3)]) is { } error ? RespValue.Error(error) : RespValue.Ok,
            "ACL DELUSER" => RespValue.Integer(server.Users?.Delete(Texts(command, 2)) ?? 0),
            "CLIENT LIST" when command.ArgumentText(3) == "replica" =>
                RespValue.Text(server.Replication.ListReplicas()),
            "CLIENT KILL" when command.ArgumentText(2) == "FLAGS" => RespValue.Integer(server.Cluster.KillImports()),
            "CLIENT KILL" when command.ArgumentText(2) == "ID" =>
                RespValue.Integer(server.Replication.KillReplicas(command.ArgumentText(3))),
            "CLIENT KILL" when command.ArgumentText(3) == "replica" =>
                RespValue.Integer(server.Replication.KillReplicas(id: null)),
            "CLIENT LIST" =>
                RespValue.Text($"id=1 resp=3 lib-name=\n{server.JobClient?.Invoke()}"),
            "CLIENT KILL" => RespValue.Integer(server.Replication.KillMasterLink()),
            "WAIT" => RespValue.Integer(server.Replication.Wait()),
            "ROLE" when server.Replication.IsOff => RespValue.Array(RespValue.Text("master")),
            "ROLE" => RespValue.Array(
                RespValue.Text("slave"), RespValue.Text(server.Replication.MasterIp!),
                RespValue.Integer(server.Replication.MasterPort), RespValue.Text(server.Replication.LinkState)),
            "ACL WHOAMI" => RespValue.Text("default"),
            "COMMAND INFO" => DescribeCommands(server, command),
            "FUNCTION LIST" when command.Arguments.Length > 3 => RespValue.Array(
            [
                .. from code in keys.Functions
                   where code.StartsWith(command.ArgumentText(3), StringComparison.Ordinal)
                   select RespValue.Array(RespValue.Text("library_code"), RespValue.Text(code)),
            ]),
            "FUNCTION LIST" => RespValue.Array([.. keys.Functions.Select(library => RespValue.Text(library))]),
            "FUNCTION DELETE" => DeleteFunctions(server, command.ArgumentText(2)),
            "FUNCTION LOAD" => LoadFunctions(server, command.ArgumentText(3).Split('=', '\n')[1]),
            "FUNCTION DUMP" => RespValue.Text(string.Join(',', keys.Functions)),
            "FUNCTION RESTORE" => RestoreFunctions(server, command),
            _ => RespValue.Error($"ERR unknown command '{name}'"),
        };
    }

    static TimeSpan Milliseconds(RedisCommand command, int index) =>
        TimeSpan.FromMilliseconds(long.Parse(command.ArgumentText(index), null));

    static RespValue LoadFunctions(ServerProcess server, string library)
    {
        server.Data.Write(new(WriteKind.Functions) { Functions = server.Data.Keys.Functions.Add(library) });
        return RespValue.Text(library);
    }

    static RespValue DeleteFunctions(ServerProcess server, string library)
    {
        server.Data.Write(new(WriteKind.Functions) { Functions = server.Data.Keys.Functions.Remove(library) });
        return RespValue.Ok;
    }

    static IEnumerable<string> Texts(RedisCommand command, int from) => Enumerable.Range(from, command.Arguments.Length - from).Select(command.ArgumentText);

    static RespValue Set(ServerProcess server, RedisCommand command)
    {
        server.Data.Write(new WriteOperation(WriteKind.Set, command.ArgumentText(1), new StoredValue(command.ArgumentText(2))));
        return RespValue.Ok;
    }

    static RespValue Delete(ServerProcess server, IReadOnlyList<string> keys)
    {
        var count = 0;
        foreach (var key in keys)
        {
            if (server.Data.Keys.TryGet(key, out _))
            {
                server.Data.Write(new WriteOperation(WriteKind.Delete, key));
                count++;
            }
        }

        return RespValue.Integer(count);
    }

    static RespValue Restore(ServerProcess server, RedisCommand command)
    {
        var key = command.ArgumentText(1);
        var replaces = command.Arguments.Length > 4 && command.ArgumentText(4).Equals("REPLACE", StringComparison.OrdinalIgnoreCase);
        if (!replaces && server.Data.Keys.TryGet(key, out _))
        {
            return RespValue.Error("BUSYKEY Target key name already exists.");
        }

        var format = KeyDump.FormatOf(command.ArgumentText(3));
        if (!server.Profile.Reads(format))
        {
            return RespValue.Error("ERR DUMP payload version or checksum are wrong");
        }

        server.Data.Write(new WriteOperation(WriteKind.Set, key, KeyDump.Read(command.ArgumentText(3))) { Format = format });
        return RespValue.Ok;
    }

    static RespValue GetConfig(ServerProcess server, RedisCommand command)
    {
        var items = new List<RespValue>();
        for (var index = 2; index < command.Arguments.Length; index++)
        {
            foreach (var (name, value) in server.Config.Matching(command.ArgumentText(index)))
            {
                items.Add(RespValue.Text(name));
                items.Add(RespValue.Text(value));
            }
        }

        return RespValue.Array([.. items]);
    }

    static RespValue SetConfig(ServerProcess server, RedisCommand command)
    {
        var values = Enumerable.Range(1, (command.Arguments.Length / 2) - 1).Select(pair => (command.ArgumentText(2 * pair), command.ArgumentText((2 * pair) + 1)));
        if (server.Config.Refuse([.. values]) is { } refusal)
        {
            return RespValue.Error(refusal);
        }

        if ((server.Tls.TryConfigure([.. values]) ? server.Config.Set([.. values]) : "ERR CONFIG SET failed - Unable to update TLS configuration") is { } error)
        {
            return RespValue.Error(error);
        }

        server.Cluster.UpdateMyself();
        server.Replication.CountReplicas();
        FatalValues.AfterConfiguring(server);
        return RespValue.Ok;
    }

    static RespValue LoadUsers(ServerProcess server)
    {
        server.ReadUsersAgain();
        if (server.Profile.CutsConnectionsWithUsers)
        {
            // Once this is answered.
            server.After(TimeSpan.Zero, server.CutUsers);
        }

        return RespValue.Ok;
    }

    static RespValue DescribeCommands(ServerProcess server, RedisCommand command)
    {
        var answers = new List<RespValue>();
        for (var index = 2; index < command.Arguments.Length; index++)
        {
            var name = command.ArgumentText(index);
            if (server.Setup.Modules.Any(module => module.Command == name))
            {
                answers.Add(ModuleReplies.Describe(name));
                continue;
            }

            var isKnown = name switch
            {
                "cluster|migration" => server.Profile.HasSlotTasks,
                "cluster|migrateslots" or "cluster|getslotmigrations" or "cluster|cancelslotmigrations" => server.Profile.HasSlotJobs,
                _ => true,
            };
            answers.Add(isKnown ? RespValue.Array(RespValue.Text(name)) : RespValue.Null);
        }

        return RespValue.Array([.. answers]);
    }

    static RespValue RestoreFunctions(ServerProcess server, RedisCommand command)
    {
        var libraries = command.ArgumentText(2).Split(',', StringSplitOptions.RemoveEmptyEntries).ToImmutableSortedSet(StringComparer.Ordinal);
        var known = server.Data.Keys.Functions;
        if (libraries.FirstOrDefault(known.Contains) is { } twice)
        {
            return RespValue.Error($"ERR Library {twice} already exists");
        }

        server.Data.Write(new WriteOperation(WriteKind.Functions) { Functions = known.Union(libraries) });
        return RespValue.Ok;
    }
}
