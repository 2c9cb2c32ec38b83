namespace Slotwise.Data.Sources;

/// <summary>A command from a source's replication stream, with its keys.</summary>
/// <param name="Keys">The keys, or null if one was too long to keep in memory or there were too many.</param>
readonly record struct LogEntry(StreamCommand Command, byte[][]? Keys, bool IsOnHashOrSet = false);
