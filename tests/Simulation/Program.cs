using Slotwise.Simulation;

// The tests, and the program that runs more seeds than tests should.
if (args is [SimulateCommand.Name or MutantsCommand.Name or StepsCommand.Name, ..])
{
    return await Commands.RunAsync(args);
}

// dotnet test and IDEs talk to the tests as to a server.
return args.Any(argument => argument is "--server" or "--internal-msbuild-node")
    ? await Xunit.MicrosoftTestingPlatform.TestPlatformTestFramework.RunAsync(
        args, SelfRegisteredExtensions.AddSelfRegisteredExtensions)
    : await Xunit.Runner.InProc.SystemConsole.ConsoleRunner.Run(args);
