using Slotwise.Operator.CommandLine;
using Slotwise.Operator.Hosting;
using Slotwise.Operator.Trimming;

NativeTimeZone.AgreeWithRuntime();
LibraryModels.Register();
return await SlotwiseCommand.RunAsync(args);
