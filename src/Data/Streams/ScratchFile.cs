namespace Slotwise.Data.Streams;

/// <summary>Creates temporary files that are already unlinked, so a killed process leaves nothing behind.</summary>
public static class ScratchFile
{
    public static FileStream Create()
    {
        var path = Path.GetTempFileName();
        var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, 64 << 10);
        File.Delete(path);
        return file;
    }
}
