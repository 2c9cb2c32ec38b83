using k8s.Authentication;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Kubernetes.Tests.Configuration;

/// <summary>Tests the renewal of the library's token. The login tests run the program with a real account.</summary>
public sealed class ServiceAccountTests : IDisposable
{
    readonly string _file = Path.GetTempFileName();
    readonly ServiceAccountCredentials _source;

    public ServiceAccountTests() => _source = new(new TokenFileAuth(_file), () => new TokenFileAuth(_file));

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_refusal_reads_the_token_again_at_once()
    {
        File.WriteAllText(_file, "one\n");
        var first = await _source.GetAsync(default);
        File.WriteAllText(_file, "two\n");

        Assert.Equal("Bearer one", (await _source.GetAsync(default)).Authorization);
        Assert.True(_source.Renew(first));
        Assert.Equal("Bearer two", (await _source.GetAsync(default)).Authorization);
    }

    [Theory]
    [InlineData(true, "cannot be read")]
    [InlineData(false, "is empty")]
    public async Task An_unusable_file_is_an_error_only_before_the_first_token(bool isMissing, string message)
    {
        Spoil();
        var error = await Assert.ThrowsAsync<KubernetesConfigurationException>(async () => await RenewAsync());
        Assert.Contains(message, error.Message);

        File.WriteAllText(_file, "one");
        Assert.Equal("Bearer one", await RenewAsync());

        Spoil();
        Assert.Equal("Bearer one", await RenewAsync());

        void Spoil()
        {
            File.WriteAllText(_file, "");
            if (isMissing)
            {
                File.Delete(_file);
            }
        }
    }

    async Task<string?> RenewAsync()
    {
        _source.Renew(Credential.None);
        return (await _source.GetAsync(default)).Authorization;
    }
}
