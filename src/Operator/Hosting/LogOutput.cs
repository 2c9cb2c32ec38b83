using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Slotwise.Operator.Hosting;

/// <summary>Configures logging: plain text in a terminal, and JSON lines anywhere else.</summary>
static class LogOutput
{
    public static void Configure(ILoggingBuilder logging, LogLevel level, bool isTerminal)
    {
        logging.SetMinimumLevel(level);

        // The framework would log every probe, and repeat failures that the commands report in their own words.
        logging.AddFilter("Microsoft", LogLevel.None);
        logging.Services.AddSingleton(TimeProvider.System);
        logging.AddConsole(console => console.FormatterName = isTerminal ? LineLogFormatter.FormatterName : JsonLogFormatter.FormatterName);
        logging.Services.AddSingleton<ConsoleFormatter, LineLogFormatter>();
        logging.Services.AddSingleton<ConsoleFormatter, JsonLogFormatter>();
    }

    /// <summary>Writes the queued entries and closes the log, for an exit that does not dispose the host.</summary>
    public static void Close(IServiceProvider services)
    {
        foreach (var provider in services.GetServices<ILoggerProvider>())
        {
            provider.Dispose();
        }
    }
}
