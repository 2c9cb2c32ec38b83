using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Planning;

/// <summary>
/// Finds spec fields that refer to a Secret which the operator writes itself. The CRD schema cannot check this: some of
/// these names are free while a feature is off, and a key that a user has added to one of our Secrets is valid.
/// </summary>
static class NameCollisions
{
    public static IEnumerable<FieldError> Find(ClusterView view)
    {
        var spec = view.Spec;
        var others = spec.ImagePullSecrets
            .Select((secret, index) => (Field: $"spec.imagePullSecrets[{index}].name", secret.Name))
            .Concat(spec.Tls?.SecretName is { } certificate ? [("spec.tls.secretName", certificate)] : [])
            .Concat(spec.Tls?.CaSecret is { } roots ? [("spec.tls.caSecret.name", roots.Name)] : []);
        var passwords = spec.Users
            .SelectMany((user, index) => user.PasswordSecrets.Select((secret, place) =>
                (Field: $"spec.users[{index}].passwordSecrets[{place}].name", Secret: secret)))
            .Concat(spec.Auth is { Enabled: true, PasswordSecret: { } given }
                ? [("spec.auth.passwordSecret.name", given)]
                : []);
        return
            from use in passwords.Where(use => !IsUsable(view, use.Secret))
                .Select(use => (use.Field, use.Secret.Name))
                .Concat(others.Where(use => !HasKey(view, use.Name, "tls.crt")))
            let content = ContentOf(view, use.Name)
            where content is not null
            select new FieldError(
                use.Field,
                use.Name,
                $"the operator keeps {content} in a Secret of this name: copy your Secret to another name, and give "
                + "that name here");
    }

    /// <summary>Describes what the operator stores in the Secret of this name; null if the name is free.</summary>
    static string? ContentOf(ClusterView view, string secret)
    {
        var cluster = view.Observation.Key.Name;
        return secret == ClusterNames.CredentialsSecret(cluster) ? "its own passwords"
            : secret == ClusterNames.Gateway(cluster) && view.Spec.IsExposed ? "the settings of the gateway"
            : secret == ClusterNames.AuthSecret(cluster) && view.Spec.Auth is { Enabled: true, PasswordSecret: null }
                ? "the generated password of clients"
            : IsBinding(view, secret) && HasKey(view, secret, "uri")
                ? "the connection settings of applications"
            : null;
    }

    /// <summary>
    /// Whether the spec may take a user's password from this key of an operator-managed Secret. Only the generated
    /// client password and keys added by hand qualify.
    /// </summary>
    static bool IsUsable(ClusterView view, SecretKeyReference password) =>
        (password.Name == ClusterNames.AuthSecret(view.Observation.Key.Name)
            && password.Key == Credentials.ClientPasswordKey)
        || (!IsBinding(view, password.Name)
            && !SystemLogin.IsPasswordKey(password.Key)
            && HasKey(view, password.Name, password.Key));

    static bool IsBinding(ClusterView view, string name) => view.Observation.Objects.Secrets.Any(secret =>
        secret.Metadata.Name == name && BindingSecret.IsBindingSecret(secret.Metadata, view.Observation.Key.Name));

    /// <summary>Whether one of the cluster's own Secrets has the key.</summary>
    static bool HasKey(ClusterView view, string name, string key) => view.Observation.Objects.Secrets.Any(secret =>
        secret.Metadata.Name == name
        && (view.IsOurs(secret) || secret.Metadata.IsOrphanOf(view.Observation.Key.Name))
        && secret.Data?.ContainsKey(key) == true);
}
