namespace Slotwise.Kubernetes.Models;

/// <summary>Asks the API server whose token this is.</summary>
[KubernetesEntity(Group = "authentication.k8s.io", ApiVersion = "v1", Kind = "TokenReview", PluralName = "tokenreviews", Namespaced = false)]
public sealed record V1TokenReview : KubernetesObject<V1TokenReview>, IKubernetesObject<V1TokenReview>
{
    public static JsonTypeInfo<V1TokenReview> JsonTypeInfo => KubernetesJson.Default.V1TokenReview;

    public V1TokenReviewSpec? Spec { get; init; }

    public V1TokenReviewStatus? Status { get; init; }
}

/// <summary>Not a record, because a record's ToString would print the token.</summary>
public sealed class V1TokenReviewSpec
{
    public string? Token { get; init; }
}

public sealed record V1TokenReviewStatus(bool Authenticated, V1UserInfo? User);

public sealed record V1UserInfo(string? Username, string? Uid, IReadOnlyList<string>? Groups, JsonObject? Extra);

/// <summary>Asks the API server whether a user may do something.</summary>
[KubernetesEntity(Group = "authorization.k8s.io", ApiVersion = "v1", Kind = "SubjectAccessReview", PluralName = "subjectaccessreviews", Namespaced = false)]
public sealed record V1SubjectAccessReview : KubernetesObject<V1SubjectAccessReview>, IKubernetesObject<V1SubjectAccessReview>
{
    public static JsonTypeInfo<V1SubjectAccessReview> JsonTypeInfo => KubernetesJson.Default.V1SubjectAccessReview;

    public V1SubjectAccessReviewSpec? Spec { get; init; }

    public V1SubjectAccessReviewStatus? Status { get; init; }
}

public sealed record V1SubjectAccessReviewSpec(string? User, string? Uid, IReadOnlyList<string>? Groups, JsonObject? Extra, V1NonResourceAttributes? NonResourceAttributes);

public sealed record V1NonResourceAttributes(string? Verb, string? Path);

public sealed record V1SubjectAccessReviewStatus(bool Allowed);
