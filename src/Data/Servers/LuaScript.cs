using System.Security.Cryptography;

namespace Slotwise.Data.Servers;

/// <summary>A Lua script, embedded from a file next to its caller's source.</summary>
sealed class LuaScript
{
    readonly RedisArgument[] _head;

    /// <param name="allowsOom">Whether it also runs above maxmemory (the allow-oom flag).</param>
    public LuaScript(string file, bool allowsOom = false)
    {
        using var reader = new StreamReader(typeof(LuaScript).Assembly.GetManifestResourceStream(file)!);
        var text = Encoding.UTF8.GetBytes($"#!lua{(allowsOom ? " flags=allow-oom" : "")}\n{reader.ReadToEnd()}");
        Load = new RedisCommand("SCRIPT", "LOAD", text);
        _head = ["EVALSHA", Convert.ToHexStringLower(CryptographicOperations.HashData(HashAlgorithmName.SHA1, text))];
    }

    public RedisCommand Load { get; }

    public (int Slot, RedisCommand Command) OnKey(string key, params ReadOnlySpan<RedisArgument> arguments) =>
        (SlotHash.Of(key), new([.. _head, 1, key, .. arguments]));

    /// <summary>
    /// Builds a call of this script on a hash slot. It declares a second key that never exists, so that servers refuse
    /// the call while the slot is migrating.
    /// </summary>
    public (int Slot, RedisCommand Command) OnSlot(int slot, params ReadOnlySpan<RedisArgument> arguments)
    {
        var absent = Encoding.ASCII.GetBytes(FollowKeys.Mark(slot) + ":");
        return (slot, new([.. _head, 2, new(absent.AsMemory(..^1)), absent, .. arguments]));
    }
}
