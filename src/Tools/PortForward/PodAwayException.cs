namespace Slotwise.Tools.PortForward;

/// <summary>A pod's server cannot be reached now. That may pass, and another pod's may answer.</summary>
sealed class PodAwayException(string message, Exception? innerException = null) : Exception(message, innerException);
