using Microsoft.Extensions.Options;
using Slotwise.Operator.Hosting.Http;

namespace Slotwise.Operator.Hosting;

/// <summary>Checks that the operator's options fit together. The command line has checked each single value.</summary>
sealed class OperatorOptionsValidator : IValidateOptions<OperatorOptions>
{
    public ValidateOptionsResult Validate(string? name, OperatorOptions options)
    {
        var metrics = MetricsEndpoint.OnPort(options.MetricsPort, options.AuthenticatesScrapers);
        return metrics.Number > 0 && metrics.Number == options.HealthPort
            ? ValidateOptionsResult.Fail(metrics.InUseMessage)
            : ValidateOptionsResult.Success;
    }
}
