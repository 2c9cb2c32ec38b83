namespace Slotwise.EndToEnd.Plans;

/// <summary>Edits that belong together, in their order. Any other change can follow the last one.</summary>
sealed record SpecChange(ChangeCost Cost, params SpecEdit[] Edits);

/// <summary>What a change takes, which decides whether the short run may draw it.</summary>
enum ChangeCost
{
    /// <summary>A few seconds.</summary>
    Low,

    /// <summary>One rolling update.</summary>
    Rollout,

    /// <summary>More than that, or an image that only the long suites have.</summary>
    High,
}
