namespace Slotwise.Tools.PortForward;

/// <summary>A pod's server is unreachable. That may be transient, and another pod may answer.</summary>
sealed class PodUnreachableException(string message, Exception? innerException = null)
    : Exception(message, innerException);
