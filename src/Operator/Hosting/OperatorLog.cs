using Microsoft.Extensions.Logging;

namespace Slotwise.Operator.Hosting;

/// <summary>The operator's log messages about its own start and shutdown.</summary>
sealed partial class OperatorLog(ILoggerFactory loggers)
{
    readonly ILogger _logger = loggers.CreateLogger("Slotwise.Operator");

    [LoggerMessage(Level = LogLevel.Information, Message = "slotwise {Version} looks after {Scope} of {Server}")]
    public partial void Starting(string version, string scope, Uri server);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Reason}; looking again in {Seconds} s")]
    public partial void Waiting(string reason, double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No {Kind} is looked after, as {Objects} cannot be listed "
        + "({Trouble}): install the CRDs and roles of this release, by helm upgrade or kubectl apply -k config")]
    public partial void Missing(string kind, string objects, string trouble);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Reconciles did not end within {Seconds} s and are abandoned")]
    public partial void Abandoned(double seconds);

    [LoggerMessage(Level = LogLevel.Information, Message = "Ended as asked")]
    public partial void Ended();

    [LoggerMessage(Level = LogLevel.Critical, Message = "Ending: {Reason}")]
    public partial void Failed(Exception? error, string reason);
}
