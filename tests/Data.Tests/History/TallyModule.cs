using System.Diagnostics;
using Slotwise.Data.Replays;
using Slotwise.Entities.Tests;

namespace Slotwise.Data.Tests.History;

/// <summary>build/cluster/module.c with its traps.</summary>
static class TallyModule
{
    /// <returns>The module's file, and a temporary server that loads it.</returns>
    public static async Task<(string Module, ProcessHost Loader)> BuildAsync(string folder, string server)
    {
        const string Script = """
            gcc -shared -fPIC "$1" -o "$0/tally.so" -DNAME='"tally"' -DTYPE='"tally-cnt"' -DTRAPS
            printf '#!/bin/sh\nexec "%s" "$@" --loadmodule "%s"\n' "$2" "$0/tally.so" > "$0/server"
            chmod +x "$0/server"
            """;
        var source = $"{Repository.Root}/build/cluster/module.c";
        using var shell = Process.Start("sh", ["-ec", Script, folder, source, ArchiveRig.HostOf(server).Name]);
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
        return ($"{folder}/tally.so", new ProcessHost($"{folder}/server"));
    }
}
