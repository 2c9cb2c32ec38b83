using Slotwise.Operator.CommandLine;
using Slotwise.Operator.Hosting;
using Slotwise.Operator.Trimming;

NativeTimeZone.AlignWithRuntime();
LibraryModels.Register();
return await SlotwiseCommand.RunAsync(args);
