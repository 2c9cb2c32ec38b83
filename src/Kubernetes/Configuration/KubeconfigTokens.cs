namespace Slotwise.Kubernetes.Configuration;

/// <summary>Replaces a token in a kubeconfig file, and leaves the rest of the file unchanged.</summary>
static class KubeconfigTokens
{
    /// <summary>Replaces an old token in a kubeconfig file. Returns whether the file now has the new one.</summary>
    public static async Task<bool> TryReplaceAsync(string file, string old, string current, TimeProvider time)
    {
        if (old == current)
        {
            return true;
        }

        try
        {
            await using var held = await LockAsync(file + ".lock", time);
            var text = await File.ReadAllTextAsync(file);
            if (!text.Contains(old, StringComparison.Ordinal) || !IsPlain(current))
            {
                return false;
            }

            await File.WriteAllTextAsync(file, text.Replace(old, current, StringComparison.Ordinal));
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Takes the lock file that kubectl also holds briefly, and waits up to a second for it.</summary>
    static async Task<FileStream> LockAsync(string path, TimeProvider time)
    {
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 1, FileOptions.DeleteOnClose);
            }
            catch (IOException) when (attempt < 20)
            {
                // kubectl may have released the lock since the attempt failed.
                if (File.Exists(path))
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(50), time);
                }
            }
        }
    }

    /// <summary>Whether the token needs no escaping in YAML, whether quoted or not.</summary>
    static bool IsPlain(string token) =>
        token.Any(char.IsAsciiLetter) && char.IsAsciiLetterOrDigit(token[0]) && token.All(c => char.IsAsciiLetterOrDigit(c) || "-._~+/=|".Contains(c, StringComparison.Ordinal));
}
