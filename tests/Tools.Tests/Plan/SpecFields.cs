using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Slotwise.Entities;

namespace Slotwise.Tools.Tests.Plan;

/// <summary>Lists the fields of the RedisCluster's spec, for tests that must cover each of them.</summary>
static class SpecFields
{
    /// <summary>Paths such as <c>spec.users.rules</c>. A type of Kubernetes counts as one field.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Below("spec", typeof(RedisClusterSpec))];

    public static IEnumerable<(string Name, PropertyInfo Property)> Of(Type record) =>
        from property in record.GetProperties(BindingFlags.Public | BindingFlags.Instance)
        where property.CanWrite && property.GetCustomAttribute<JsonIgnoreAttribute>() is null
        select (JsonNamingPolicy.CamelCase.ConvertName(property.Name), property);

    /// <summary>The type of a list's items; null if the type is no list.</summary>
    public static Type? ItemOf(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>)
            ? type.GenericTypeArguments[0]
            : null;

    public static bool IsOwnRecord(Type type) => type.IsClass && type.Assembly == typeof(RedisClusterSpec).Assembly;

    static IEnumerable<string> Below(string path, Type type) => ItemOf(type) is { } item ? Below(path, item)
        : IsOwnRecord(type) ? Of(type).SelectMany(field => Below($"{path}.{field.Name}", field.Property.PropertyType))
        : [path];
}
