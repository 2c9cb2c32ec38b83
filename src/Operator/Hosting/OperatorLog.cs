using Microsoft.Extensions.Logging;

namespace Slotwise.Operator.Hosting;

/// <summary>The operator's log messages about its own start and shutdown.</summary>
sealed partial class OperatorLog(ILoggerFactory loggers)
{
    readonly ILogger _logger = loggers.CreateLogger("Slotwise.Operator");

    [LoggerMessage(Level = LogLevel.Information, Message = "slotwise {Version} manages {Scope} of {Server}")]
    public partial void Starting(string version, string scope, Uri server);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Reason}; retrying in {Seconds} s")]
    public partial void Waiting(string reason, double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No {Kind} is reconciled, as {Objects} cannot be listed "
        + "({Trouble}): install the CRDs and roles of this release, by helm upgrade or kubectl apply -k config")]
    public partial void Missing(string kind, string objects, string trouble);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Abandoning reconciles that still run after {Seconds} s")]
    public partial void Abandoned(double seconds);

    [LoggerMessage(Level = LogLevel.Information, Message = "Shutdown complete")]
    public partial void Ended();

    [LoggerMessage(Level = LogLevel.Critical, Message = "Exiting: {Reason}")]
    public partial void Failed(Exception? error, string reason);
}
