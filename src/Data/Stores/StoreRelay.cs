using System.Net.Sockets;
using System.Security.Cryptography;

namespace Slotwise.Data.Stores;

/// <summary>
/// Runs in a pod, and lets the CLI read and delete files in a backup store that only pods can reach, such as a PVC. It
/// serves only the CLI process that knows the password.
/// </summary>
public sealed class StoreRelay(StoreAddress address, string passwordHash) : IDisposable
{
    const int MaxRequestBytes = 16 << 10;

    /// <summary>The idle time after which the relay exits, because a killed CLI cannot delete its pod.</summary>
    static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);

    readonly CancellationTokenSource _idle = new(IdleTimeout);

    /// <summary>The served store. It is opened at the first request, so the CLI receives any failure.</summary>
    readonly Lazy<IRangeStore> _store = new(address.OpenForRanges);

    public static string HashOf(string password) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)));

    /// <summary>Serves until it throws an <see cref="OperationCanceledException"/>.</summary>
    public async Task ServeAsync(TcpListener listener, CancellationToken token)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(token, _idle.Token);
        while (true)
        {
            _ = ServeAsync(await listener.AcceptSocketAsync(end.Token), end.Token);
        }
    }

    public void Dispose()
    {
        _idle.Dispose();
        if (_store.IsValueCreated)
        {
            _store.Value.Dispose();
        }
    }

    /// <summary>Serves one connection. Any failure closes it, and the CLI reconnects.</summary>
    async Task ServeAsync(Socket socket, CancellationToken token)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        socket.NoDelay = true;
        await Task.Yield();
        while (true)
        {
            using var request = await RelayFrames.ReadAsync(stream, MaxRequestBytes, token);
            if (HashOf(request.ReadString()) != passwordHash)
            {
                return;
            }

            _idle.CancelAfter(IdleTimeout);
            try
            {
                await RelayFrames.WriteAsync(stream, answer => Answer(request, answer, token), token);
            }
            catch (TransferException error)
            {
                await RelayFrames.WriteAsync(stream, answer => Refuse(error, answer), token);
            }
        }
    }

    static void Refuse(TransferException error, BinaryWriter answer)
    {
        answer.Write($"{error.Reason}");
        answer.Write(error.Message);
        answer.Write(error.IsArchived);
    }

    void Answer(BinaryReader request, BinaryWriter answer, CancellationToken token)
    {
        var store = _store.Value;
        var verb = (RelayVerb)request.ReadByte();
        var name = request.ReadString();
        answer.Write("");
        switch (verb)
        {
            case RelayVerb.List:
                foreach (var file in store.List(name, token))
                {
                    answer.Write(file.Name);
                    answer.Write(file.Size);
                }

                break;
            case RelayVerb.Size:
                answer.Write(store.SizeOf(name, token));
                break;
            case RelayVerb.Read:
                var at = request.ReadInt64();
                var range = new byte[request.ReadInt32()];
                store.ReadRange(name, at, range, token);
                answer.Write(range);
                break;
            case RelayVerb.Delete:
                store.Delete(name, token);
                answer.Write(store.KeepsDeletedVersions);
                break;
            default:
                throw new TransferException(Failure.StoreRefused, "the pod's image is too old: use a newer one");
        }
    }
}
