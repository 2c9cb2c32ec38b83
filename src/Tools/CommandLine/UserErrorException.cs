namespace Slotwise.Tools.CommandLine;

/// <summary>An error that the user can fix. Its one-line message names the problem and the remedy.</summary>
sealed class UserErrorException(string message, Exception? innerException = null) : Exception(message, innerException);
