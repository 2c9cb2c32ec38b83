namespace Slotwise.Data.Following.State;

/// <summary>Forwards a message unless it equals the previous one, to avoid repeated log lines.</summary>
sealed class News(Action<string> tell)
{
    string? _told;

    public void Tell(string? text)
    {
        if (text is not null && text != _told)
        {
            tell(text);
            _told = text;
        }
    }
}
