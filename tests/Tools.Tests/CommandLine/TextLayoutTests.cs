using Slotwise.Redis;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Tools.Tests.CommandLine;

[Trait("Needs", "Linux")]
public sealed class TextLayoutTests
{
    [Theory]
    [InlineData("one two three four five\n", "one two three four\nfive\n")]
    [InlineData("  Ready  no  one two three", "  Ready  no  one two\n             three")]
    [InlineData("  1. one two three four", "  1. one two three\n     four")]
    [InlineData("see a-name-that-is-wider-than-all", "see\na-name-that-is-wider-than-all")]
    [InlineData("run kubectl delete pod a -n shop, then wait", "run\nkubectl delete pod a -n shop,\nthen wait")]
    [InlineData("run kubectl exec a -- sh -c '. b; c' (once)", "run\nkubectl exec a -- sh -c '. b; c'\n(once)")]
    public void Prose_wraps_only_in_a_terminal(string text, string wrapped)
    {
        Assert.Equal(wrapped, TextLayout.Wrap(text, 20));
        Assert.Equal(text, TextLayout.Wrap(text, width: null));
    }

    [Theory]
    [InlineData(null, "ID      SLOTS        SIZE\norders  0-99,200-99  1.5 MiB\n")]
    [InlineData(24, "ID      SLOTS   SIZE\norders  0-99,   1.5 MiB\n        200-99\n")]
    [InlineData(22, "ID\n  SLOTS        SIZE\norders\n  0-99,200-99  1.5 MiB\n")]
    public void A_table_breaks_lists_but_no_id(int? width, string table) =>
        Assert.Equal(table, TextLayout.Table([["ID", "SLOTS", "SIZE"], ["orders", "0-99,200-99", "1.5 MiB"]], width));

    [Theory]
    [InlineData(0, "0 keys", "0 slots are")]
    [InlineData(1, "1 key", "1 slot is")]
    [InlineData(4096, "4,096 keys", "4096 slots are")]
    public void Counts_have_their_plural(int count, string keys, string slots) =>
        Assert.Equal((keys, slots), (Plural.WithSeparators(count, "key"), Plural.Of(count, "slot is", "slots are")));
}
