using System.Globalization;
using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.Reconcilers.Tests.Stored;

/// <summary>
/// Finds code in src that goes around a declaration, or reads a message. Each list names the files that have a reason,
/// with the number of such lines where it is more than one.
/// </summary>
public sealed class BypassTests
{
    const string RawAnnotations = @"\bAnnotations\b|""annotations""";

    const string RawSecrets =
        @"(?<!FileSyncRequest\.)Credentials\.Read\(|(?i:secret|live|stored|desired|\))[?!]?\.Data\b";

    const string ReadMessages =
        @"(?i:message|description|result|problem|trouble|why\w*|refusal|reason|\bwords)[?!]*"
        + @"\.(Contains|StartsWith|EndsWith|Split|\w*IndexOf)\(|\.Split\(""[:;.] """;

    static readonly ILookup<string, string> Code = (
        from file in Directory.GetFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
        where !file.Split(Path.DirectorySeparatorChar).Contains("obj")
        from line in File.ReadLines(file)
        where !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        select (File: Path.GetFileNameWithoutExtension(file), Line: line)).ToLookup(one => one.File, one => one.Line);

    [Fact]
    public void Annotations_are_read_and_written_by_their_declarations() => Assert.Empty(Find(
        RawAnnotations,
        // the declarations' own means
        "V1ObjectMeta Annotation AnnotationChange:5",
        // lists of changes, which only declarations can make
        "ChangeStatefulSet:3 ChangeClaim:2 MigrateCluster",
        // annotations of users and of other programs
        "PodTemplateRules:2 ResourcePatch:3 ExporterSidecar:2 ServiceMesh:5 GatewayObjects",
        "RedisPod ExternalServices ChangeTemplate PodOverrides RepeatedRestore PodDefaults RecordedDefaults",
        "CommonMetadata:4 CommonMetadataRules:3 LabelClaims VolumeClaims V1StorageClass",
        // all annotations at once, to copy, compare or drop them
        "ObjectApplier DesiredState Redaction CanonicalTemplate LiveObjects RefusedSteps AdoptObject:2",
        "ReferencedSecretCache SavedStatefulSet:3 ClusterInformers ProjectedCluster ProjectedObjects"));

    [Fact]
    public void Keys_of_the_credentials_are_read_and_written_by_their_declarations() => Assert.Empty(Find(
        RawSecrets,
        // the declarations' own means
        "CredentialKey:2 Credentials TlsFiles",
        // the archiver's Secret
        "ReplacePasswords",
        // other Secrets
        "OperatorPresence ClusterSecrets:3 CertificateReader:2 JobSecret ExposeServers RestoreCluster ServeJobs",
        "BackupPlan:2 ReferencedSecretCache GatewayObservation EnsureFollower GivenCertificate:2 UserState:4",
        "PublishBinding BackupSource InPlaceJob ReferenceCheck ResourceFile GeneratePasswords:3 AuthoritySecret",
        // all keys at once
        "Redaction Bundle NameCollisions ApplyCredentials:2"));

    [Fact]
    public void Pods_are_deleted_only_by_steps_that_the_gate_has_allowed() => Assert.Empty(Find(
        @"Delete(Async|Object)<V1Pod>|\.EvictAsync\(",
        // ReplacePod, and the two steps that need one
        "ReplacePod:2 ReplaceCopiedPods ForceDeleteHungReplicas",
        // the namespace is being deleted, so no pod is replaced
        "DeletedNamespaces",
        // the CLI: its own pods, and an eviction on the user's behalf
        "HelperPod ReplayPod RestartRun"));

    [Fact]
    public void No_fact_is_taken_from_a_sentence_of_ours() => Assert.Empty(Find(
        ReadMessages,
        // what releases have written
        "StablePhrases:4",
        // the words of Kubernetes
        "KubernetesApiException PodDialer LivePlan:3 ServiceRefusals PodAdmissionCheck ReplaceStatefulSet",
        "ApplyExternalService:3 MissingPrograms:2 NormalStartup:2 NodeObservation ReplaceStuckPods ReplacePod",
        "FreeCapacityForPods:2 ReportExporters",
        // the words of servers and of their settings
        "ClusterWriter BusProtection TerminationLog:2 UserState ReplacePasswords WaitForPods ReportMaxClients",
        "ConfigFile:3 ConfigureServers:5 ReportRefusedDirectives ProjectedServer ReplayLog ServerCommands SlotMoveJob",
        // the words of Kestrel
        "CommandHost",
        // only cut into lines, or shortened
        "JobObservation KeyLossCheck ClusterText PromoteRun RedisRestoreRun"));

    [Theory]
    [InlineData(RawAnnotations, "set.Metadata.Annotations?.ContainsKey(ShardAnnotations.Formed.Name)")]
    [InlineData(RawAnnotations, """new JsonObject { ["annotations"] = notes }""")]
    [InlineData(RawSecrets, """Credentials.Read(secret, "stamp")""")]
    [InlineData(RawSecrets, """seen.CredentialsSecret!.Data!["stamp"]""")]
    [InlineData(ReadMessages, "follows.Message!.Contains(Arrived)")]
    [InlineData(ReadMessages, """text.Split(": ", 2)""")]
    public void A_bypass_is_recognized(string pattern, string code) => Assert.Matches(pattern, code);

    static List<string> Find(string pattern, params string[] excused)
    {
        var allowed = excused.SelectMany(line => line.Split(' ')).Select(entry => entry.Split(':')).ToDictionary(
            parts => parts[0], parts => parts is [_, var count] ? int.Parse(count, CultureInfo.InvariantCulture) : 1);
        var bypass = new Regex(pattern, RegexOptions.Compiled);
        return
        [
            .. from file in Code
               let lines = file.Where(line => bypass.IsMatch(line)).ToList()
               where lines.Count > allowed.GetValueOrDefault(file.Key)
               from line in lines
               select $"{file.Key}: {line.Trim()}",
        ];
    }
}
