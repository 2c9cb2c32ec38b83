namespace Slotwise.Kubernetes.Configuration;

/// <summary>Where a configuration is looked for.</summary>
sealed record ConfigurationPlaces(Func<string, string?> Variable, string HomeDirectory, string ServiceAccountDirectory, LoginTerminal Terminal, TimeProvider Time)
{
    public static ConfigurationPlaces OfThisProcess(TimeProvider time) => new(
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
/// Where a person may log in: a password can be typed if standard input is a terminal, and a link or a code is seen if
/// standard error is one.
/// </summary>
sealed record LoginTerminal(bool HasInput, bool HasOutput, TextWriter Messages)
{
    /// <summary>There may be a person, for whom a login waits without a time limit.</summary>
    public bool IsAttended => HasInput || HasOutput;

    public static LoginTerminal OfThisProcess { get; } = new(!Console.IsInputRedirected, !Console.IsErrorRedirected, Console.Error);
}
