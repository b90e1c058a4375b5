package meridian.etcd.http;

import meridian.access.AuditTrail;
import meridian.component.HealthCheck;
import meridian.etcd.LargeRequests;
import meridian.etcd.RequestObserver;
import meridian.etcd.UnfinishedRequests;

/**
 * What serves requests that come as HTTP/1.1.
 *
 * @param messageBytesMax the largest request, as gRPC would carry it
 */
public record JsonGateway(
        JsonRoutes routes,
        HealthCheck health,
        RequestObserver observer,
        AuditTrail audit,
        UnfinishedRequests unfinished,
        LargeRequests large,
        HttpLimits limits,
        int messageBytesMax) {}
