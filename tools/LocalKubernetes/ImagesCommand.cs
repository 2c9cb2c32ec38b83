using System.CommandLine;
using Slotwise.LocalKubernetes.Clusters;

namespace Slotwise.LocalKubernetes;

/// <summary><c>localkube images</c>: what pods can run here; adds and removes.</summary>
static class ImagesCommand
{
    const string DefaultStore = "/var/cache/slotwise/images";
    const string Hub = "docker.io/";

    /// <summary>The store belongs to the machine, not to one cluster.</summary>
    public static Option<DirectoryInfo?> StoreOption() => new("--images") { Description = $"Where images are kept. Default: {DefaultStore}.", Recursive = true };

    /// <summary>The store, as <c>cluster.sh</c> is told of it.</summary>
    public static (string Name, string Value) StoreSetting(DirectoryInfo? store) => ("STORE", store?.FullName ?? DefaultStore);

    public static Command Create()
    {
        var store = StoreOption();
        var command = new Command("images", "Lists the images that pods can run without a registry.") { store, Add(store), Remove(store) };
        command.SetAction(parsed => List(parsed.GetValue(store)?.FullName ?? DefaultStore));
        return command;
    }

    static Command Add(Option<DirectoryInfo?> store)
    {
        var names = new Argument<string[]>("IMAGE") { Description = "Such as redis:8.0.", Arity = ArgumentArity.OneOrMore };
        var mirror = new Option<Uri?>("--mirror") { Description = "The Debian mirror. Default: deb.debian.org, or what this machine's apt uses." };
        var refresh = new Option<bool>("--refresh") { Description = "Get an image that is there already again." };
        var program = new Option<FileInfo?>("--program") { Description = "Make the image of this program of the machine instead, and of all that lies beside it. It runs as a user without rights." };
        var command = new Command("add", "Pulls images, or makes them of Debian packages where no registry answers, for all hosts of `localkube up`.") { names, mirror, refresh, program };
        command.Validators.Add(result =>
        {
            if (result.GetValue(program) is not null && result.GetValue(names) is not [_])
            {
                result.AddError("--program makes one image: give one name, such as slotwise/slotwise:0.2.0");
            }
        });
        command.SetAction((parsed, cancellationToken) => Guard.RunAsync(async () =>
        {
            var images = parsed.GetRequiredValue(names);
            // Those of `localkube up` that run get them too; where none does, the name stands for none.
            var clusters = Directory.Exists(LocalCluster.Clusters) ? Directory.GetDirectories(LocalCluster.Clusters, $"{UpCommand.Name}*").Select(Path.GetFileName).ToList() : [];
            foreach (var cluster in clusters.DefaultIfEmpty(UpCommand.Name))
            {
                var script = new ClusterScript(cluster!, StoreSetting(parsed.GetValue(store)), ("MIRROR", $"{parsed.GetValue(mirror)}"), ("REFRESH", parsed.GetValue(refresh) ? "yes" : ""));
                await script.RunAsync(parsed.GetValue(program) is { } file ? ["program", images[0], file.FullName] : ["image", .. images], cancellationToken);
            }
        }));
        return command;
    }

    static Command Remove(Option<DirectoryInfo?> store)
    {
        var name = new Argument<string>("IMAGE") { Description = "One of those that are listed." };
        var command = new Command("remove", "Removes an image. Hosts that run keep it.") { name };
        command.SetAction((parsed, cancellationToken) => Guard.RunAsync(() =>
            new ClusterScript(UpCommand.Name, StoreSetting(parsed.GetValue(store))).RunAsync(["forget", parsed.GetRequiredValue(name)], cancellationToken)));
        return command;
    }

    static void List(string store)
    {
        var names = Path.Combine(store, "names");
        var files = Directory.Exists(names) ? Directory.GetFiles(names, "*", SearchOption.AllDirectories) : [];
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            var name = Path.GetRelativePath(names, file);
            Console.WriteLine(name.Replace($"{Hub}library/", "", StringComparison.Ordinal).Replace(Hub, "", StringComparison.Ordinal));
        }
    }
}
