using System.Net;
using System.Reflection;
using System.Text.Json;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Tests.Steps;

public sealed class DiskRequestTests
{
    static readonly V1StatefulSet Set = JsonSerializer.Deserialize(
        """
        {"metadata": {"name": "orders-0", "namespace": "shop"}, "spec": {"selector": {}, "serviceName": "orders",
            "template": {"metadata": {}, "spec": {"containers": [{"name": "redis"}]}}}}
        """,
        V1StatefulSet.JsonTypeInfo)!;

    [Fact]
    public async Task A_refused_request_is_left_out() => Assert.Same(Set, await AddAsync(HttpStatusCode.Forbidden));

    [Theory]
    [InlineData(HttpStatusCode.TooManyRequests)]
    [InlineData(HttpStatusCode.InternalServerError)]
    [InlineData(HttpStatusCode.ServiceUnavailable)]
    public Task An_API_server_in_trouble_decides_nothing(HttpStatusCode code) =>
        Assert.ThrowsAsync<KubernetesApiException>(() => AddAsync(code));

    static Task<V1StatefulSet> AddAsync(HttpStatusCode code)
    {
        var api = DispatchProxy.Create<IKubernetesApi, FailingApi>();
        ((FailingApi)api).Code = code;
        return new DiskRequest("redis", 1 << 30).AddToAsync(Set, api, CancellationToken.None);
    }

    public class FailingApi : DispatchProxy
    {
        public HttpStatusCode Code { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            throw new KubernetesApiException(Code, new V1Status());
    }
}
