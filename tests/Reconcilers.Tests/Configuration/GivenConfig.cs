using Slotwise.Entities;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Configuration;

/// <summary>Changes of the configuration, and what the ConfigMap says.</summary>
static class GivenConfig
{
    public static RedisClusterSpec NoConfig(RedisClusterSpec spec) => Config()(spec);

    public static Func<RedisClusterSpec, RedisClusterSpec> Config(string name, IntOrString value) =>
        Config((name, value));

    public static Func<RedisClusterSpec, RedisClusterSpec> Config(params (string, IntOrString)[] directives) =>
        spec => spec with { Config = directives.ToDictionary() };

    /// <summary>The operator noted on the ConfigMap what it learnt from the servers.</summary>
    public static Given Learnt(this Given given, Func<DirectiveAnnotation, DirectiveAnnotation> learn)
    {
        var notes = learn(DirectiveAnnotation.Of(null)).ToString();
        return given.ConfigMap(map => Annotate(map, DirectiveAnnotation.Annotation.Name, notes));
    }

    /// <summary>Somebody added lines to redis.conf.</summary>
    public static Given Edited(this Given given, string lines) => given.ConfigMap(map => map with
    {
        Data = new Dictionary<string, string>
        {
            [ConfigMaps.RedisConfKey] = $"{lines}\n{map.Data![ConfigMaps.RedisConfKey]}",
        },
    });

    /// <summary>Another release wrote redis.conf, with these lines besides the usual ones.</summary>
    public static Given WrittenByOtherRelease(this Given given, string lines) =>
        given.Edited(lines).ConfigMap(map => Annotate(map, ObjectApplier.StampAnnotation.Name, "other"));

    static Given ConfigMap(this Given given, Func<V1ConfigMap, V1ConfigMap> change) =>
        given.Objects(objects => objects with { ConfigMaps = [change(objects.ConfigMaps[0])] });

    static V1ConfigMap Annotate(V1ConfigMap map, string name, string value)
    {
        var annotations = map.Metadata.Annotations!.ToDictionary();
        annotations[name] = value;
        return map with { Metadata = map.Metadata with { Annotations = annotations } };
    }
}
