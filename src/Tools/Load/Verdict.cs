namespace Slotwise.Tools.Load;

/// <summary>The classification of a value that was read back.</summary>
enum Verdict
{
    /// <summary>The value is from the last acknowledged write, or from a later write that got no reply.</summary>
    Fine,

    /// <summary>An acknowledged write is not there: the value is older, or missing.</summary>
    Lost,

    /// <summary>The test key holds a value that was never written to it, or that the server had refused.</summary>
    Wrong,

    /// <summary>
    /// An unanswered write took effect after a later one was acknowledged, because it was delayed in a server or the
    /// network beyond the client's timeout. No server can prevent that.
    /// </summary>
    Late,
}
