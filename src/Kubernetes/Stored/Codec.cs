namespace Slotwise.Kubernetes.Stored;

/// <summary>Converts a value to and from its stored string. A missing string means the type's default.</summary>
/// <param name="Parse">Must not throw, because anyone may have edited the string.</param>
/// <param name="Format">Returns null for a value that is stored by omitting it.</param>
public sealed record Codec<T>(Func<string, T?> Parse, Func<T, string?> Format)
{
    public T? Read(string? text) => text is null ? default : Parse(text);

    public string? Write(T? value) => value is null ? null : Format(value);
}
