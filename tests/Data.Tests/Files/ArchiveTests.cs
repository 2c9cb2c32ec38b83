using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Slotwise.Data.Tests.Files;

public sealed class ArchiveTests : FilesTest
{
    [Fact]
    public async Task The_backup_of_redis_cli_arrives_in_every_packing_and_never_without_a_master()
    {
        await using var old = await LocalCluster.StartAsync("redis 7.0", 3);
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await old.FillAsync(300);
        await ShellAsync(
            $"mkdir all; {ProgramOf("redis 7.0").Client[0]} --cluster backup {old.Endpoint} all > /dev/null 2>&1");
        Put("all/._dump.rdb", "of macOS"u8);

        await AssertEveryPackingAsync(cluster, "all", keys: 300);

        await AssertSameAsync(old, cluster);
        Assert.Equal(300, (await ImportAsync(cluster, Directory.GetFiles(PathOf("all"), "*node*"))).Written);
        File.Delete(Directory.GetFiles(PathOf("all"), "redis-node-*")[0]);
        await RefusesAsync(cluster, "all", "whose RDB file is missing");
        File.Delete(PathOf("all/nodes.json"));
        await RefusesAsync(cluster, "all", "may not have finished");
    }

    [Fact(Explicit = true)]
    public async Task Append_only_files_and_backups_arrive_in_every_packing()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        PutData();
        await AssertEveryPackingAsync(cluster, "data", keys: 100);

        var backup = await Store.BackUpAsync(cluster);
        await AssertEveryPackingAsync(cluster, backup.Id, keys: 100);
        Assert.Contains(backup.Id, Assert.Single((await ImportAsync(cluster, "latest")).Warnings));

        await Store.BackUpAsync(cluster);
        await RefusesAsync(cluster, ".", "holds 2 backups");

        await ShellAsync($"cp -R {backup.Id} renamed; cp -R {backup.Id} data renamed");
        Assert.EndsWith("not read", Assert.Single((await ImportAsync(cluster, "renamed")).Warnings));
    }

    [Theory(Explicit = true)]
    [InlineData("rclone")]
    [InlineData("azurite")]
    public async Task Folders_and_archives_are_found_in_a_bucket(string kind)
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        using var server = new StoreServer(kind);
        await server.StartAsync();
        Store.Store = server.Open();
        Assert.Null(StoreTraces.Find(Store.Store, null, default));
        Assert.Throws<TransferException>(() => StoreTraces.Find(server.Open("missing"), null, default));
        PutData();
        await ShellAsync("tar czf data.tgz data");
        foreach (var path in Directory.GetFiles(Store.Root, "*", SearchOption.AllDirectories))
        {
            var name = Path.GetRelativePath(Store.Root, path);
            Store.Store.Write(name, 0, file => file.Write(File.ReadAllBytes(path)), default);
        }

        foreach (var name in (string[])["data", "data/appendonlydir/", "data.tgz"])
        {
            Assert.Equal(100, (await ImportAsync(cluster, name)).Written);
        }

        await RefusesAsync(cluster, "dada", "dada", Failure.StoreRefused);
    }

    [Fact]
    public async Task A_bad_archive_writes_no_key()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var log = Aof(Sets(100));
        var good = Tar(Entry("a.aof"), Entry("b.aof"));
        var second = good.AsSpan().IndexOf("b.aof"u8);
        var flipped = Zip("a.aof", log);
        flipped[flipped.AsSpan().LastIndexOf("old"u8)]++;
        Put("cut.tar", good);
        await ShellAsync("gzip cut.tar");
        (byte[] File, string Words)[] cases =
        [
            (Tar(Entry("a.aof"), Entry("x/../../b.aof")), ".. in the name"),
            (Zip("..\\a.aof", log), ".. in the name"),
            (Tar(Entry("a.aof"), new(TarEntryType.SymbolicLink, "b.aof") { LinkName = "a.aof" }), "the link b.aof"),
            (Tar(Entry("a.aof"), new(TarEntryType.HardLink, "b.aof") { LinkName = "a.aof" }), "the link b.aof"),
            (Zip("a.aof", log, attributes: 0xa << 28), "the link a.aof"),
            (WithHugeSize(good), "more than 1.0 TiB"),
            (Tar([.. Enumerable.Repeat(new UstarTarEntry(TarEntryType.Directory, "d"), 10_001)]), "10,000 entries"),
            (good[..second], "cut short"),
            (good[..(second + 2000)], "cut short"),
            ([.. good[..second], .. new byte[512], .. good[(second + 512)..]], "more data after the end"),
            (File.ReadAllBytes(PathOf("cut.tar.gz"))[..^6], "cannot be unpacked"),
            (flipped, "CRC32 checksum"),
            (WithLargerSize(Zip("a.aof", log)), "another size or checksum"),
            (flipped[..^30], "cannot be unpacked"),
            (Tar(Entry("notes.txt")), "has no file that ends in"),
            (Tar(Entry("appendonly.aof"), Entry("old/copy.aof")), "its folder also has bad/old/copy.aof"),
            (Tar(Entry("dump.rdb"), Entry("backup-2023.aof")), "its folder also has bad/backup-2023.aof"),
            (Tar(Entry("dump.rdb"), Entry("m2.rdb.lz4")), "its folder also has bad/m2.rdb.lz4"),
            (Tar(Entry("dump.rdb"), new(TarEntryType.RegularFile, "appendonly.aof")), "name bad/dump.rdb itself"),
            (Tar(Entry("m0.rdb"), Entry("m1.tar.gz")), "holds the archive bad/m1.tar.gz"),
            (Tar(Entry("dump.rdb"), Entry("b/shard-0.rdb.zst"), Entry("b/manifest.json")), "both the backup bad/b/"),
        ];

        foreach (var (file, words) in cases)
        {
            await RefusesAsync(cluster, Put("bad", file), words);
        }

        UstarTarEntry Entry(string name) => new(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(log) };
    }

    /// <summary>Raises the uncompressed size that the central directory states for the last entry.</summary>
    static byte[] WithLargerSize(byte[] zip)
    {
        zip[zip.AsSpan().LastIndexOf("PK\x01\x02"u8) + 25]++;
        return zip;
    }

    static byte[] Tar(params UstarTarEntry[] entries)
    {
        var packed = new MemoryStream();
        using (var tar = new TarWriter(packed))
        {
            Array.ForEach(entries, tar.WriteEntry);
        }

        return packed.ToArray();
    }

    static byte[] Zip(string name, byte[] content, int attributes = 0)
    {
        var packed = new MemoryStream();
        using (var zip = new ZipArchive(packed, ZipArchiveMode.Create))
        {
            var entry = zip.CreateEntry(name, CompressionLevel.NoCompression);
            entry.ExternalAttributes = attributes;
            using var stream = entry.Open();
            stream.Write(content);
        }

        return packed.ToArray();
    }

    /// <summary>The first entry says that it has 2 TiB.</summary>
    static byte[] WithHugeSize(byte[] tar)
    {
        byte[] huge = [.. tar[..124], 0x80, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, .. tar[136..]];
        huge.AsSpan(148, 8).Fill((byte)' ');
        var sum = Convert.ToString(huge.Take(512).Sum(one => one), 8).PadLeft(6, '0');
        Encoding.ASCII.GetBytes(sum + '\0').CopyTo(huge, 148);
        return huge;
    }

    /// <summary>The base ends in another database than the next part begins in.</summary>
    void PutData()
    {
        const string Name = "appendonly.aof";
        Put($"data/appendonlydir/{Name}.1.base.aof", Aof([.. Sets(40), "SELECT 3"]));
        Put($"data/appendonlydir/{Name}.1.incr.aof", Aof(Sets(100)));
        var manifest = $"file {Name}.1.base.aof seq 1 type b\nfile {Name}.1.incr.aof seq 1 type i\n";
        Put($"data/appendonlydir/{Name}.manifest", Encoding.ASCII.GetBytes(manifest));
    }

    async Task AssertEveryPackingAsync(LocalCluster cluster, string folder, int keys)
    {
        await ShellAsync($"rm -f x.zip; tar cf x.tar -C {folder} .; tar czf x.tar.gz --format=pax {folder}");
        await ZipFile.CreateFromDirectoryAsync(PathOf(folder), PathOf("x.zip"));
        foreach (var name in (string[])[folder, "x.tar", "x.tar.gz", "x.zip"])
        {
            var result = await ImportAsync(cluster, name);
            Assert.Equal(keys, result.Written);
            Assert.Empty(result.Warnings);
        }

        await using var pipe = File.OpenRead(PathOf("x.tar.gz"));
        Assert.Equal(keys, (await ImportAsync(cluster, input => input.Add(pipe, "standard input"))).Written);
    }
}
