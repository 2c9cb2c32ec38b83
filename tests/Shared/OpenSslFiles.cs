using System.Diagnostics;

namespace Slotwise.Testing;

/// <summary>
/// Certificates that the program openssl makes in a directory of their own, of kinds that .NET cannot make.
/// </summary>
sealed class OpenSslFiles : IDisposable
{
    /// <summary>
    /// <c>key NAME [OPTION...]</c> makes NAME.key. <c>sign NAME ISSUER EXTENSION...</c> makes NAME.crt, with the
    /// subject $subject and the digest $digest. <c>authority NAME [ISSUER]</c> and <c>leaf NAME ISSUER</c> know the
    /// extensions.
    /// </summary>
    const string Functions = """
        set -e
        key() {
            name=$1; shift
            [ $# != 0 ] || set -- EC -pkeyopt ec_paramgen_curve:P-256
            openssl genpkey -out "$name.key" -algorithm "$@"
        }
        sign() {
            name=$1 by="-CA $2.crt -CAkey $2.key"
            [ "$1" != "$2" ] || by="-signkey $1.key"
            [ -e "$name.key" ] || key "$name"
            shift 2
            printf '%s\n' "$@" ${ids:-} > extensions
            openssl req -new -key "$name.key" -subj "/CN=${subject:-$name}" -out request
            openssl x509 -req -in request $by ${digest:-} -days 30 -extfile extensions -out "$name.crt"
        }
        authority() { sign "$1" "${2:-$1}" basicConstraints=critical,CA:TRUE keyUsage=keyCertSign ${3:-}; }
        leaf() { sign "$1" "$2" "subjectAltName=$NAMES" basicConstraints=CA:FALSE ${3:-}; }
        no_ids='subjectKeyIdentifier=none authorityKeyIdentifier=none'

        """;

    readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("slotwise-certificates-");

    /// <param name="names">The names of each leaf.</param>
    /// <param name="script">Lines of the shell.</param>
    public OpenSslFiles(IEnumerable<string> names, string script)
    {
        var start = new ProcessStartInfo("sh", ["-c", Functions + script])
        {
            WorkingDirectory = _directory.FullName,
            RedirectStandardError = true,
            Environment =
            {
                ["NAMES"] = string.Join(',', names.Select(name => $"DNS:{name}")),
                ["PATH"] = $"{Downloads.FolderOf("openssl")}/bin:{Environment.GetEnvironmentVariable("PATH")}",
            },
        };
        using var shell = Process.Start(start)!;
        var errors = shell.StandardError.ReadToEnd();
        shell.WaitForExit();
        if (shell.ExitCode != 0)
        {
            throw new InvalidOperationException($"{script}: {errors}");
        }
    }

    public string this[string file] => File.ReadAllText(PathOf(file));

    public string PathOf(string file) => Path.Combine(_directory.FullName, file);

    public void Dispose() => _directory.Delete(recursive: true);
}
