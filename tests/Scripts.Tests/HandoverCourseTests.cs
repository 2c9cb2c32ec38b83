using System.Diagnostics;
using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Scripts.Tests;

/// <summary>
/// prestop.sh takes the courses that the simulation's model of it takes. The servers are files with their answers, and
/// the clock is a file too.
/// </summary>
public sealed class HandoverCourseTests : IDisposable
{
    /// <summary>Replaces all by which the hook reaches the world. The clock counts tenths of a second.</summary>
    const string World = """
        act() {
            read -r tenths < "$WORLD/clock"
            echo "$((tenths / 10)).$((tenths % 10)) $1" >> "$WORLD/acts"
            change_scene "${1%% orders-*}"
        }
        change_scene() {
            read -r scene < "$WORLD/scene"
            while [ -e "$WORLD/$((scene + 1))/begins" ] && read -r begins < "$WORLD/$((scene + 1))/begins"; do
                case $begins in
                    [0-9]*) [ "$tenths" -ge $((begins * 10)) ] || break ;;
                    *) [ "$begins" = "$1" ] || break ;;
                esac
                scene=$((scene + 1))
                echo "$scene" > "$WORLD/scene"
            done
        }
        sleep() {
            read -r tenths < "$WORLD/clock"
            case $1 in 0.1) tenths=$((tenths + 1)) ;; *) tenths=$((tenths + 10 * $1)) ;; esac
            [ "$tenths" -le $((UNTIL * 10)) ] || { trap - EXIT && exit; }
            echo "$tenths" > "$WORLD/clock"
            change_scene ''
        }
        uptime_seconds() { read -r tenths < "$WORLD/clock" && echo $((1000 + tenths / 10)); }
        date() { if [ "$1" = -r ]; then cat "$2"; else uptime_seconds; fi; }
        touch() { uptime_seconds > "$1"; }
        timeout() { shift && "$@"; }
        getent() {
            read -r scene < "$WORLD/scene"
            [ ! -e "$WORLD/$scene/denied/$2" ] || return 2
        }
        query() {
            read -r scene < "$WORLD/scene"
            there=$WORLD/$scene/$1
            if [ ! -e "$there/pod" ]; then
                while read -r _; do :; done
                if [ -e "$there/hung" ]; then sleep "${3:-3}"; else echo "Could not connect: Connection refused"; fi
                return
            fi
            while read -r question; do
                case $question in
                    *'no-failover yes') act 'stands aside' && echo OK ;;
                    *'no-failover no') act 'steps back' && echo OK ;;
                    'CLUSTER FAILOVER') act "asks $(cat "$there/pod")" && echo OK ;;
                    *)
                        case $question in INFO*) question=INFO ;; CONFIG*) question='CONFIG GET' ;; esac
                        while IFS= read -r answered; do printf '%s\n' "$answered"; done < "$there/$question"
                        ;;
                esac
            done
        }
        trap '[ $? -eq 0 ] && act ends' EXIT
        """;

    readonly string _directory = Directory.CreateTempSubdirectory("slotwise-handover-").FullName;

    public static IEnumerable<TheoryDataRow<string>> Rows => HookCourses.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task The_script_takes_the_course(string situation)
    {
        var course = HookCourses.All[situation];

        Assert.Equal(course.Acts, await RunAsync(course));
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    async Task<string> RunAsync(HookCourse course)
    {
        var view = course.Scenes[0].View;
        var (cluster, pod) = (view.Observation.Cluster, view.Observation.Pods.Single(pod => pod.Name == course.Pod));
        foreach (var (name, text) in ConfigMaps.Build(cluster).Data!)
        {
            Write($"config/{name}", name == ConfigMaps.QueryScript ? $"{Move(text)}\n{World}" : Move(text));
        }

        Write("credentials/operator-password", "secret");
        WriteScenes(course);
        WriteTime("data/stood-down", course.StoodDown);
        WriteTime($"run/{cluster.Metadata.Uid}/{pod.Uid}/master-since", course.MasterFor);

        var start = new ProcessStartInfo("sh", [$"{_directory}/config/{ConfigMaps.PreStopScript}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["WORLD"] = _directory,
                ["UNTIL"] = course.Until.ToString(CultureInfo.InvariantCulture),
                ["CLUSTER_UID"] = cluster.Metadata.Uid,
                ["POD_IP"] = pod.Address,
                ["POD_NAME"] = pod.Name,
                ["POD_UID"] = pod.Uid,
                ["STABLE_HOST"] = ClusterNames.StableHost(view.Observation.Key, pod.Name),
            },
        };
        using var process = Process.Start(start)!;
        var said = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0 && said[1].Length == 0, string.Concat(said));
        return string.Join(", ", File.ReadLines($"{_directory}/acts").Where(line => line.Length > 0));
    }

    void WriteScenes(HookCourse course)
    {
        Write("clock", "0");
        Write("scene", "0");
        Write("acts", "");
        foreach (var (index, scene) in course.Scenes.Index())
        {
            Write($"{index}/begins", scene.After ?? scene.At.ToString(CultureInfo.InvariantCulture));
            foreach (var name in scene.Denied)
            {
                Write($"{index}/denied/{name}", "");
            }

            foreach (var server in scene.View.Members)
            {
                Write($"{index}/{server.Address}/{(server.Pod.Name == scene.Hung ? "hung" : "pod")}", server.Pod.Name);
                foreach (var question in HandoverSituations.Questions)
                {
                    Write($"{index}/{server.Address}/{question}", HandoverSituations.Ask(server, question));
                }
            }
        }

        // The first process of the container is a server that handles SIGTERM.
        Write("proc/comm", "redis-server");
        Write("proc/status", "SigCgt: 00004000");
    }

    void WriteTime(string file, double? secondsAgo)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_directory, file))!);
        if (secondsAgo is { } seconds)
        {
            Write(file, (1000 - seconds).ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Has a script find its files in the directory of this test, and leave the machine's log alone.</summary>
    string Move(string script) => script
        .Replace("/etc/slotwise", _directory, StringComparison.Ordinal)
        .Replace("=\"/run/slotwise", $"=\"{_directory}/run", StringComparison.Ordinal)
        .Replace("=/data/", $"={_directory}/data/", StringComparison.Ordinal)
        .Replace("/proc/1/", $"{_directory}/proc/", StringComparison.Ordinal);

    void Write(string file, string text)
    {
        var path = Path.Combine(_directory, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, $"{text}\n");
    }
}
