using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Stored;

/// <summary>What is stored keeps its form. A line of Golden/stored-values.txt goes only with its value.</summary>
public sealed class CodecTests
{
    static readonly List<(StoredValue Value, string Text)> Samples =
    [
        .. from line in Repository.Read("tests/Reconcilers.Tests/Golden/stored-values.txt").TrimEnd().Split('\n')
           let parts = line.Split('=', 2)
           select (Declarations.All.Single(value => value.Name == parts[0]), parts[1].Replace(@"\n", "\n")),
    ];

    [Fact]
    public void Every_declaration_has_a_sample() =>
        Assert.Empty(Declarations.All.Except(Samples.Select(sample => sample.Value)));

    [Fact]
    public void What_is_read_is_written_back_byte_for_byte() =>
        Assert.All(Samples, sample => Assert.Equal(sample.Text, sample.Value.Rewrite(sample.Text)));

    [Fact]
    public void Scripts_whose_gate_an_earlier_format_has_replaced_are_read() => Assert.Equal(
        "0=aa 1=bb,untried",
        ScriptAnnotation.Annotation.Rewrite("0=aa,gate@2026-01-01T12:00:00Z 1=bb,untried,gate@2026-01-01T12:00:00Z"));

    [Fact]
    public void No_edit_by_hand_makes_a_codec_throw() => Assert.All(Samples, sample =>
    {
        var edits = from part in Regex.Matches(sample.Text, @"""[^""]*""|\w+|.")
                    from other in (string[])["", "null", "-1", "999999999999999999", "[]", "{}"]
                    select sample.Text.Remove(part.Index, part.Length).Insert(part.Index, other);
        foreach (var text in edits.Concat(["", "null", "[null]", """{"a":"b","a":"b"}"""]))
        {
            sample.Value.Rewrite(text);
        }
    });

    [Fact]
    public void A_write_record_of_release_3_keeps_the_cluster_closed()
    {
        const string Stored = """
            {"isReadOnly":true,"stage":"None","wasForced":false,"ownToken":7,"isUnchanged":true,"isHandedOver":true}
            """;
        Assert.Equal(
            new WriteRecord { IsReadOnly = true, OwnToken = 7, IsUnchanged = true, IsHandedOver = true },
            CredentialKeys.Writes.Codec.Read(Stored));
    }

    [Fact]
    public void A_patch_sets_and_removes_and_the_later_change_counts()
    {
        AnnotationChange[] changes =
            [ShardAnnotations.Formed.Removal, ShardAnnotations.Formed.To(true), ShardAnnotations.Draining.To(false)];
        Assert.Equal(
            """{"resourceVersion":"7","annotations":{"slotwise.dev/draining":null,"slotwise.dev/formed":"true"}}""",
            AnnotationChanges.Patch(changes, "7").ToJsonString());
    }
}
