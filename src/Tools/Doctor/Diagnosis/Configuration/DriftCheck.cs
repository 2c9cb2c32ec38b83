using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Users;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that servers and objects match the spec and were not changed by hand.</summary>
static class DriftCheck
{
    const string Name = "configuration";

    public static IEnumerable<Finding> Find(Examination exam) =>
        exam.View.Observation.WasFormed && InvalidSpec.Of(exam.View).Count == 0
            ? [.. FindSpecDrift(exam), .. FindManualChanges(exam), .. FindObjectDrift(exam)]
            : [];

    static IEnumerable<Finding> FindSpecDrift(Examination exam) =>
        from change in ConfigState.Of(exam.View).Changes()
        let lacking = exam.View.Members.Where(member => change.Servers.Contains(member.Reference))
        select new Finding(
            Urgency.Warning,
            Name,
            $"{change.Name} should be {Quote(change.Name, change.Value)}, but is "
            + Describe(change.Name, lacking, member => member.Server.Config.GetValueOrDefault(change.Name)),
            exam.OperatorWill("set it within a minute", "see what it refuses")
            + ". To keep another value, put it into spec.config");

    static IEnumerable<Finding> FindManualChanges(Examination exam) =>
        from change in ManualUsers.Find(exam.View, exam.Facts)
            .Concat(ManualSettings.Find(exam.View, exam.Facts, planned: []))
        select new Finding(Urgency.Warning, Name, change.Problem, change.Remedy);

    static IEnumerable<Finding> FindObjectDrift(Examination exam)
    {
        var steps = EnsureObjects.Plan(exam.View).Steps.Concat(ManageUsers.Plan(exam.View).Steps).ToList();
        if (steps.Count > 0 && !exam.IsChanging)
        {
            yield return new(
                Urgency.Warning,
                Name,
                "objects or users are missing, or differ from what the spec asks for",
                exam.OperatorWill(
                    Names(steps.Select(step => step.Description)),
                    "see what it refuses, and check that it has the version of this CLI"));
        }
    }

    public static string Describe(string name, IEnumerable<Member> members, Func<Member, string?> read) => string.Join(
        ", and ",
        members.GroupBy(read).OrderBy(same => same.Count()).Select(same =>
            $"{(same.Key is null ? "unknown" : Quote(name, same.Key))} on {Names(same)}"));

    static string Quote(string name, string value) => value.Length == 0 ? "empty" : DirectiveSecrets.Show(name, value);
}
