using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Slotwise.Operator.Hosting;

/// <summary>Provides an immutable record from the command line as <see cref="IOptions{T}"/>.</summary>
static class ParsedOptions
{
    public static OptionsBuilder<T> AddParsedOptions<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] T>(
        this IServiceCollection services, T parsed)
        where T : class
    {
        services.AddSingleton<IOptionsFactory<T>>(provider =>
            new Factory<T>(parsed, provider.GetServices<IValidateOptions<T>>()));
        return services.AddOptions<T>();
    }

    sealed class Factory<[DynamicallyAccessedMembers(PublicParameterlessConstructor)] T>(
        T parsed, IEnumerable<IValidateOptions<T>> validators)
        : OptionsFactory<T>([], [], validators)
        where T : class
    {
        protected override T CreateInstance(string name) => parsed;
    }
}
