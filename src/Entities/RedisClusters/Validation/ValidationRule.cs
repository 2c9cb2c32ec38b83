namespace Slotwise.Entities.Validation;

/// <summary>
/// A cross-field rule, in CEL for the API server and in C# for the reconciler. The reconciler checks again, because an
/// API server may lack CEL, or an object may be older than the rule.
/// </summary>
public sealed record ValidationRule
{
    /// <summary>Names the rule in tests.</summary>
    public required string Id { get; init; }

    /// <summary>The field whose schema carries the rule, such as <c>spec.config</c>; empty for the resource itself.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// The CEL expression, which is true for valid objects. Use only functions of Kubernetes 1.27: to allow a rollback,
    /// an API server accepts in a new CRD only what its previous version knew. On 1.28 that excludes <c>quantity()</c>.
    /// Null if only C# can check the rule, as for the names of unknown fields.
    /// </summary>
    public required string? Cel { get; init; }

    /// <summary>
    /// The error message: the field, the problem and the fix. It is not a CEL expression that names the invalid map
    /// key. Keys have no maximum length, so the API server could not bound the cost, and would reject the CRD.
    /// </summary>
    public required string Message { get; init; }

    /// <summary>
    /// The invalid field relative to <see cref="Path"/>, such as <c>.tls</c>; empty for that path itself.
    /// </summary>
    public string FieldPath { get; init; } = "";

    /// <summary>Returns the invalid fields of one object. Null for a rule about a change.</summary>
    public Func<RedisCluster, IEnumerable<Violation>>? Check { get; init; }

    /// <summary>
    /// Checks a new spec against the existing cluster; the flag says whether all its servers have volumes. Null for a
    /// rule that needs only the resource itself.
    /// </summary>
    public Func<RedisClusterSpec, bool, IEnumerable<Violation>>? CheckChange { get; init; }
}

/// <summary>A field that breaks a rule.</summary>
/// <param name="Field">Its path, such as <c>spec.config.port</c>.</param>
/// <param name="Value">The field's value, as text.</param>
public readonly record struct Violation(string Field, string Value);
