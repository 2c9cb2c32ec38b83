namespace Slotwise.Kubernetes.Configuration;

/// <summary>The environment and directories from which the configuration is loaded.</summary>
sealed record ConfigurationSources(
    Func<string, string?> Variable,
    string HomeDirectory,
    string ServiceAccountDirectory,
    LoginTerminal Terminal,
    TimeProvider Time)
{
    public static ConfigurationSources OfThisProcess(TimeProvider time) => new(
        Environment.GetEnvironmentVariable,

        // Without this option, a missing home directory becomes "", and the current directory would take its place.
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify),
        "/var/run/secrets/kubernetes.io/serviceaccount",
        LoginTerminal.OfThisProcess,
        time)
    {
        LoadServiceAccount = InCluster.LoadServiceAccount,
    };

    /// <summary>Returns null outside a pod.</summary>
    public Func<k8s.KubernetesClientConfiguration?> LoadServiceAccount { get; init; } = () => null;
}

/// <summary>
/// The terminal for an interactive login. A password can be typed if standard input is a terminal, and a link or code
/// can be shown if standard error is one.
/// </summary>
sealed record LoginTerminal(bool HasInput, bool HasOutput, TextWriter Messages)
{
    /// <summary>Whether stdin or stderr is a terminal, so a user may be logging in and no timeout applies.</summary>
    public bool IsAttended => HasInput || HasOutput;

    public static LoginTerminal OfThisProcess { get; } = new(!Console.IsInputRedirected, !Console.IsErrorRedirected, Console.Error);
}
