using Slotwise.Operator.Hosting;

namespace Slotwise.Operator.Tests.Hosting;

public sealed class StartupPagesTests
{
    [Theory]
    [InlineData("r-xp", "/slotwise", 0, 0, true)]
    [InlineData("r--p", "/slotwise", 0, 0, true)]
    [InlineData("r--p", "/slotwise", 4, 0, false)]
    [InlineData("r--p", "/slotwise", 0, 4, false)]
    [InlineData("rw-p", "/slotwise", 0, 0, false)]
    [InlineData("r--p", "/libssl.so", 0, 0, false)]
    [InlineData("r--p", "", 0, 0, false)]
    public void Only_pages_that_the_file_gives_back_go(string rights, string file, int changed, int swapped, bool go)
    {
        string[] smaps =
        [
            $"00404000-015c8000 {rights} 00004000 fe:00 131  {file}", "Rss:   64 kB", $"Anonymous:   {changed} kB",
            $"Swap:   {swapped} kB", "VmFlags: rd ex mr",
        ];

        (nuint, nuint)[] expected = go ? [(0x404000, 0x15c8000)] : [];
        Assert.Equal(expected, StartupPages.FindUnchanged(smaps, "/slotwise"));
    }
}
