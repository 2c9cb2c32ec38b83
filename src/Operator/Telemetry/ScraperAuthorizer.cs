using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Operator.Telemetry;

/// <summary>Authorizes scrapers of /metrics with a TokenReview and a SubjectAccessReview.</summary>
sealed class ScraperAuthorizer(IKubernetesApi kubernetes, TimeProvider time) : IDisposable
{
    public const string Path = "/metrics";

    const string Scheme = "Bearer ";

    /// <summary>
    /// How long an allowed token is cached. A scraper costs one API request a minute, and revocation takes this long.
    /// </summary>
    static readonly TimeSpan CacheDuration = TimeSpan.FromMinutes(2);

    static readonly TimeSpan ReviewTimeout = TimeSpan.FromSeconds(5);

    /// <summary>When tokens were allowed, by hash. Rejected ones are not cached, so attackers cannot fill it.</summary>
    readonly ConcurrentDictionary<string, long> _allowed = [];

    /// <summary>Runs one token review at a time, so that many scrapes cannot starve reconciles of API calls.</summary>
    readonly SemaphoreSlim _gate = new(1);

    /// <summary>Returns why the scraper is rejected; null if it may read.</summary>
    public async Task<(HttpStatusCode Code, string Text)?> FindRejectionAsync(
        string? authorization, CancellationToken cancellationToken)
    {
        if (authorization?.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) != true || authorization[Scheme.Length..].Trim() is not { Length: > 0 } token)
        {
            return (HttpStatusCode.Unauthorized, "send the token of a service account as \"Authorization: Bearer TOKEN\"");
        }

        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        if (_allowed.TryGetValue(hash, out var since) && time.GetElapsedTime(since) < CacheDuration)
        {
            return null;
        }

        using var timeout = new CancellationTokenSource(ReviewTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var rejection = await ReviewAsync(token, linked.Token);
            if (rejection is null)
            {
                Cache(hash);
            }

            return rejection;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return (HttpStatusCode.ServiceUnavailable,
                $"the API server did not review the token within {ReviewTimeout.TotalSeconds} s");
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            return (HttpStatusCode.ServiceUnavailable, "the operator may not create tokenreviews and "
                + "subjectaccessreviews: grant it these RBAC permissions, as the chart does");
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            return (HttpStatusCode.ServiceUnavailable, "the API server could not review the token");
        }
    }

    public void Dispose() => _gate.Dispose();

    async Task<(HttpStatusCode Code, string Text)?> ReviewAsync(string token, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            var identity = await kubernetes.CreateAsync(new V1TokenReview { Spec = new V1TokenReviewSpec { Token = token } }, cancellationToken);
            if (identity.Status is not { Authenticated: true, User: { } user })
            {
                return (HttpStatusCode.Unauthorized, "the API server does not accept this token");
            }

            var review = new V1SubjectAccessReviewSpec(
                user.Username, user.Uid, user.Groups, user.Extra, new V1NonResourceAttributes("get", Path));
            var access = await kubernetes.CreateAsync(new V1SubjectAccessReview { Spec = review }, cancellationToken);
            return access.Status is { Allowed: true }
                ? null
                : (HttpStatusCode.Forbidden, $"{user.Username} may not get {Path}: bind the operator's ClusterRole whose name ends in metrics-reader to it");
        }
        finally
        {
            _gate.Release();
        }
    }

    void Cache(string hash)
    {
        foreach (var outdated in _allowed.Where(entry => time.GetElapsedTime(entry.Value) >= CacheDuration))
        {
            _allowed.TryRemove(outdated);
        }

        _allowed[hash] = time.GetTimestamp();
    }
}
