using Slotwise.Data.Comparing;
using Slotwise.Data.Following.Applying;
using Slotwise.Data.Rdb;

namespace Slotwise.Data.Tests.Files;

/// <summary>The formats of Redis 8.10 and Valkey 9.2. These bytes follow their sources; no server wrote them.</summary>
public sealed class NewFormatTests : FilesTest
{
    /// <summary>A dump without a checksum, whose key k has 70,000 bytes, after <c>lz4 -BD -BX -B4</c>.</summary>
    const string Lz4Frame = """
        BCJNGFRAriYBAAD/DFZBTEtFWTA4MQABa4AAARFwYWJjZGVmZ2hpagoA////////////////////////////////////////////////
        ////////////////////////////////////////////////////////////////////////////////////////////////////////
        ////////////////////////////////////////////////////////////////////////////////////////////////////////
        /////////////////////////////////////////////////////////////////////////////////////81QZWZnaGnIf9qmHwAA
        AA/m////////////////////////f5D/AAAAAAAAAAB0paRmAAAAAIi4Gik=
        """;

    // The hash a=x b=5, whose template has the number 7.
    static readonly byte[] Plain = [4, 2, 1, 97, 1, 120, 1, 98, 1, 53];
    static readonly byte[] Names = [2, 1, 97, 1, 98];
    static readonly byte[] PackedNames = [13, 13, 0, 0, 0, 2, 0, 0x81, 97, 2, 0x81, 98, 2, 255];
    static readonly byte[] Values = [1, 120, 0xc0, 5];
    static readonly byte[] PackedValues = [14, 14, 0, 0, 0, 3, 0, 7, 1, 0x81, 120, 2, 5, 1, 255];

    static readonly byte[] Templates =
    [
        .. "REDIS0015"u8, 242, 7, .. Names, 30, 1, 112, .. PackedValues, 32, 1, 113, 7, .. Values, 255, .. new byte[8],
    ];

    [Fact]
    public async Task Hashes_with_templates_reach_an_older_server_by_import_and_by_the_follower()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        Choice = new(null, ["q"]);
        Assert.Equal(1, (await ImportAsync(cluster, Put("dump.rdb", Templates))).LeftBehind);
        Choice = new(null, null);
        await ImportAsync(cluster, Put("log.aof", [.. Templates, .. Aof("SET k v")]));
        await AssertHashAsync("p");
        await AssertHashAsync("q");

        byte[][] dumps = [[29, 0, .. PackedNames, .. PackedValues], [31, 1, .. Names, .. Values]];
        foreach (var dump in dumps)
        {
            await cluster.RunAsync("RESTORE", "r", 0, ForFollower(ValueOf(dump), version: 10), "REPLACE");
            await AssertHashAsync("r");
            Assert.Equal(Digest(ValueOf(Plain)), Digest(ValueOf(dump)));
            Assert.Equal(dump, ForFollower(ValueOf(dump), version: 15)[..^10]);
        }

        await RefusesAsync(cluster, Put("bad.rdb", [.. Templates[..10], 8, .. Templates[11..]]), "its template");

        async Task AssertHashAsync(string key) =>
            Assert.Equal("x 5", string.Join(' ', (await cluster.RunAsync("HMGET", key, "a", "b")).Items.ToArray()));
    }

    [Fact]
    public void A_server_with_templates_gets_their_names_in_place_of_their_numbers()
    {
        using var reader = new RdbReader(new MemoryStream(Templates));
        byte[][] expected = [[29, 1, .. Names, .. PackedValues], [31, 1, .. Names, .. Values]];
        foreach (var payload in expected)
        {
            Assert.True(reader.NextKey());
            Assert.Equal(payload, ForFollower(reader.Value, version: 15)[..^10]);
        }

        Assert.False(reader.NextKey());
    }

    [Fact]
    public void A_path_hash_passes_unchanged_and_compares_in_any_order_of_its_fields()
    {
        byte[] dump = [23, 1, 1, 47, 2, 1, 97, 1, 120, 1, 98, 1, 121];
        byte[] reordered = [.. dump[..5], .. dump[9..], .. dump[5..9]];

        Assert.Equal(dump, ForFollower(ValueOf([.. dump, 9, 9], 80), version: 81)[..^10]);
        Assert.Equal(Digest(ValueOf(dump, 80)), Digest(ValueOf(reordered, 80)));
        Assert.NotEqual(Digest(ValueOf(dump, 80)), Digest(ValueOf([.. dump[..3], 48, .. dump[4..]], 80)));
        var refusal = Assert.Throws<TransferException>(() => ForFollower(ValueOf(dump, 80), version: 80));
        Assert.Contains("Valkey 9.2", refusal.Message);
    }

    [Fact]
    public async Task A_dump_in_lz4_arrives_and_its_checksums_count()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        byte[] good = [.. "VCS"u8, 1, 1, 0, 1, .. Convert.FromBase64String(Lz4Frame)];

        await ImportAsync(cluster, Put("dump.rdb", good));

        Assert.Equal(string.Concat(Enumerable.Repeat("abcdefghij", 7000)), $"{await cluster.RunAsync("GET", "k")}");
        foreach (var at in Enumerable.Range(0, good.Length).Where(at => good[at] != 255))
        {
            AssertRefused(good[..at]);
            AssertRefused([.. good[..at], (byte)(good[at] ^ 0x41), .. good[(at + 1)..]]);
        }

        void AssertRefused(byte[] bad)
        {
            var file = Store.Add(bad);
            Assert.Throws<TransferException>(
                () => file.ReadKeys(reader => FileSurvey.Read(file, reader, new(new(10), 1 << 20, 0)), null, default));
        }
    }

    /// <param name="product">As a reader of DUMP knows it: 0 for Redis, and 80 for Valkey.</param>
    static RdbValue ValueOf(byte[] dump, int product = 0) =>
        new(new RdbInput(new MemoryStream(dump[1..])), new RdbVersion(product).TypeOf(dump[0])!.Value);

    static (string, UInt128) Digest(RdbValue value) => new ValueDigest(value.Input, 0).Read(value.Type);

    static byte[] ForFollower(RdbValue value, int version)
    {
        using var payload = new ValueBuffer(new ImportTarget(new RdbVersion(version), 1 << 20, 0));
        payload.Fill(value);
        return payload.ToArgument();
    }
}
