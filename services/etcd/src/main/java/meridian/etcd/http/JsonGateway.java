package meridian.etcd.http;

import java.util.Optional;
import meridian.access.AuditTrail;
import meridian.api.Api;
import meridian.component.HealthCheck;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.LargeRequests;
import meridian.etcd.RequestObserver;
import meridian.etcd.UnfinishedRequests;

/**
 * The gateway for HTTP/1.1 requests.
 *
 * @param messageBytesMax the largest request, in its gRPC encoding
 * @param api empty for a server without a node
 */
public record JsonGateway(
        JsonRoutes routes,
        HealthCheck health,
        RequestObserver observer,
        AuditTrail audit,
        UnfinishedRequests unfinished,
        LargeRequests large,
        HttpLimits limits,
        int messageBytesMax,
        Optional<Api> api,
        AuthInterceptor interceptor) {}
