using Slotwise.Operator.CommandLine;
using Slotwise.Operator.Hosting;

NativeTimeZone.AgreeWithRuntime();
return await SlotwiseCommand.RunAsync(args);
