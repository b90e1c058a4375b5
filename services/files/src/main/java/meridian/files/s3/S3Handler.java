package meridian.files.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.files.meta.Bucket;
import meridian.files.meta.ObjectStore;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;
import meridian.server.streaming.StreamingExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Request pipeline: signature, operation, permission, read barrier, response. */
public final class S3Handler implements Consumer<StreamingExchange> {
    private static final Logger LOG = LoggerFactory.getLogger(S3Handler.class);

    private final ObjectStore objects;
    private final S3Access access;
    private final Cluster cluster;
    private final String domain;
    private final Quotas quotas;
    private final Routes routes;
    private final RequestLimits limits;

    /** The handler's dependencies on the node. */
    public interface Cluster {
        /** Whether the service has ever been used. */
        boolean isUsed();

        /** Returns when the metadata is reachable. The first call creates its space. */
        void open();

        Xml repair();

        void audit(AuditEntry entry);
    }

    public S3Handler(
            ObjectStore objects, S3Access access, Cluster cluster, String domain, Quotas quotas, RequestLimits limits) {
        this.objects = objects;
        this.access = access;
        this.cluster = cluster;
        this.domain = domain;
        this.quotas = quotas;
        this.routes = new Routes(objects, access, cluster, quotas);
        this.limits = limits;
    }

    @Override
    public void accept(StreamingExchange exchange) {
        exchange.headers()
                .set(
                        "Date",
                        DownloadApi.HTTP_TIME.format(
                                Instant.ofEpochMilli(access.clock().unixMillis())))
                .set(
                        "x-amz-request-id",
                        HexFormat.of().toHexDigits(objects.ports().randomness().nextLong()));
        try (RequestLimits.Lease lease = limits.lease()) {
            audited(new S3Request(exchange, domain, lease));
        } catch (IOException | RuntimeException e) {
            fail(exchange, translate(e));
        }
    }

    private void audited(S3Request request) throws IOException {
        String action = request.method;
        try {
            boolean preflight = request.method.equals("OPTIONS");
            request.signed = preflight ? request.signed : access.identify(request);
            Routes.Route route = preflight
                    ? new Routes.Route("Preflight", Routes.Need.NOTHING, CorsRules::preflight)
                    : routes.find(request);
            action = route.name();
            S3Access.require(allows(route.need(), request));
            run(request, route);
            if (route.need() == Routes.Need.ADMIN
                    || route.need() == Routes.Need.ROOT
                    || route.need() == Routes.Need.CREATE) {
                audit(request, action, AuditEntry.Outcome.ALLOWED, "");
            }
        } catch (S3Error.Raised e) {
            if (e.error().status() == 403) {
                audit(request, action, AuditEntry.Outcome.REFUSED, e.error().name());
            }
            throw e;
        }
    }

    private void audit(S3Request request, String action, AuditEntry.Outcome outcome, String reason) {
        cluster.audit(new AuditEntry(
                request.user(),
                request.exchange.from().getHostAddress(),
                "Files/" + action.substring(0, Math.min(action.length(), 32)),
                request.name.toString(),
                outcome,
                reason));
    }

    private boolean allows(Routes.Need need, S3Request request) {
        Caller caller = request.signed.caller();
        ObjectName name = request.name;
        return switch (need) {
            case NOTHING, FORM, DOWNLOAD ->
                !request.isAnonymous() || (cluster.isUsed() && !name.bucket().isEmpty());
            case TOKEN -> true;
            case LOGIN, CREATE -> !request.isAnonymous();
            case ANY_GRANT -> access.authorizer(caller).hasAny(S3Access.KIND);
            case LIST -> access.mayAll(caller, Permission.Action.READ, name.with(request.parameter("prefix")));
            case READ_BUCKET -> access.mayAll(caller, Permission.Action.READ, name);
            case READ -> access.may(caller, Permission.Action.READ, name);
            case WRITE, UPLOAD -> access.may(caller, Permission.Action.WRITE, name);
            case ADMIN -> access.mayAll(caller, Permission.Action.ADMIN, name);
            case ROOT -> access.authorizer(caller).admin().isEmpty();
        };
    }

    private void run(S3Request request, Routes.Route route) throws IOException {
        if (route.need() == Routes.Need.FORM) {
            request.lease.takeForm();
        } else if (request.isAnonymous()) {
            request.lease.takeAnonymous();
        }
        if (route.need() != Routes.Need.TOKEN) {
            cluster.open();
            objects.meta().catchUp();
        }
        if (!request.name.bucket().isEmpty() && route.need() != Routes.Need.CREATE) {
            Bucket bucket = objects.buckets().get(request.name.bucket());
            CorsRules.apply(bucket, request);
            S3Access.require(route.need() != Routes.Need.DOWNLOAD
                    || allows(Routes.Need.READ, request)
                    || PublicRead.allows(bucket, request));
        }
        if (route.need() == Routes.Need.CREATE || route.name().equals("PutObjectTagging")) {
            quotas.requireDisk();
        }
        if (route.need() == Routes.Need.UPLOAD) {
            quotas.requireCapacity(request.name.bucket());
        }
        route.action().run(request);
    }

    private static S3Error.Raised translate(Exception failure) {
        return switch (failure) {
            case S3Error.Raised raised -> raised;
            case SocketTimeoutException _ -> S3Error.RequestTimeout.because("Timed out reading the body.");
            case IOException _ -> S3Error.IncompleteBody.because("The body is incomplete.");
            case UncheckedIOException _ -> S3Error.ServiceUnavailable.because(String.valueOf(failure.getMessage()));
            case IllegalArgumentException _, DateTimeException _ ->
                S3Error.InvalidArgument.because(String.valueOf(failure.getMessage()));
            default -> {
                LOG.error("a request failed unexpectedly", failure);
                yield S3Error.InternalError.because("See the node's log.");
            }
        };
    }

    /** No thread waits for a small response to be read. */
    private static String brief(String text) {
        return text.substring(0, Math.min(text.length(), 1024));
    }

    private static void fail(StreamingExchange exchange, S3Error.Raised failure) {
        if (exchange.status() != 0) {
            return;
        }
        List.copyOf(exchange.headers().names()).stream()
                .filter(name ->
                        !name.matches("Date|Vary|Access-Control-.*|x-amz-(request-id|version-id|delete-marker)"))
                .forEach(exchange.headers()::remove);
        exchange.headers().set("Content-Type", "application/xml");
        try {
            exchange.respond(
                    failure.error().status(),
                    new Xml("Error")
                            .add("Code", failure.error())
                            .add("Message", brief(String.valueOf(failure.getMessage())))
                            .add("Resource", brief(exchange.head().uri().split("\\?", 2)[0]))
                            .add("RequestId", exchange.headers().get("x-amz-request-id"))
                            .document());
        } catch (IOException e) {
            LOG.debug("Client disconnected before receiving the error {}", failure.error(), e);
        }
    }
}
