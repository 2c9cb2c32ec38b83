namespace Slotwise.Data.Following.State;

/// <summary>Forwards a message unless it equals the previous one, to avoid repeated log lines.</summary>
sealed class DedupingLog(Action<string> log)
{
    string? _last;

    public void Write(string? text)
    {
        if (text is not null && text != _last)
        {
            log(text);
            _last = text;
        }
    }
}
