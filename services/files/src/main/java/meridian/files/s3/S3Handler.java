package meridian.files.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.component.SingleSignOn;
import meridian.files.meta.Bucket;
import meridian.files.meta.Buckets;
import meridian.files.meta.ObjectStore;
import meridian.s3.ObjectName;
import meridian.s3.S3Error;
import meridian.s3.Xml;
import meridian.server.Tasks;
import meridian.server.streaming.StreamingExchange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Request pipeline: signature, operation, permission, read barrier, response. */
public final class S3Handler implements Consumer<StreamingExchange> {
    private static final Logger LOG = LoggerFactory.getLogger(S3Handler.class);

    private static final Set<String> LOCK_CHANGES = Set.of("PutObjectRetention", "PutObjectLegalHold");
    private static final Pattern HEALTH = Pattern.compile("/minio/health/(live|ready|cluster)");

    private final ObjectStore objects;
    private final S3Access access;
    private final Cluster cluster;
    private final String domain;
    private final Quotas quotas;
    private final Routes routes;
    private final RequestLimits limits;

    /** The handler's dependencies on the node. */
    public interface Cluster {
        /** Returns whether the service has ever been used. */
        boolean isUsed();

        /** Returns when the metadata is reachable. The first call creates its space. It refuses a bucket that is being restored. */
        void open(String bucket);

        Xml repair();

        void audit(AuditEntry entry);

        default Optional<SingleSignOn> singleSignOn() {
            return Optional.empty();
        }

        /** Returns why this node must not serve the object. */
        default Optional<String> residencyRefusal(ObjectName name) {
            return Optional.empty();
        }

        /** Returns as much of the name as this node may store in its audit log. */
        default String loggable(ObjectName name) {
            return name.toString();
        }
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
            Routes.Route route = route(request);
            action = route.name();
            run(request, route);
            if (route.need() == Routes.Need.ADMIN
                    || route.need() == Routes.Need.ROOT
                    || LOCK_CHANGES.contains(route.name())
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

    private Routes.Route route(S3Request request) {
        if (request.method.equals("OPTIONS")) {
            return new Routes.Route("Preflight", Routes.Need.NOTHING, Optional.empty(), CorsRules::preflight);
        }
        request.signed = access.identify(request);
        boolean probe = request.isAnonymous()
                && request.method.matches("GET|HEAD")
                && HEALTH.matcher(request.path).matches();
        return probe
                ? new Routes.Route("Health", Routes.Need.TOKEN, Optional.empty(), this::health)
                : routes.find(request);
    }

    /** Answers MinIO's health probes. Only that of the cluster needs a leader. */
    private void health(S3Request request) throws IOException {
        if (request.path.endsWith("/cluster")) {
            access.users().known();
        }
        request.respond(200);
    }

    private void audit(S3Request request, String action, AuditEntry.Outcome outcome, String reason) {
        cluster.audit(new AuditEntry(
                request.user(),
                request.exchange.from().getHostAddress(),
                "Files/" + action.substring(0, Math.min(action.length(), 32)),
                cluster.loggable(request.name),
                outcome,
                reason));
    }

    private boolean allows(Routes.Need need, S3Request request) {
        Caller caller = request.signed.caller();
        ObjectName name = request.name;
        return switch (need) {
            case NOTHING, FORM -> !request.isAnonymous() || mayBePublic(request);
            case TOKEN -> true;
            case LOGIN -> !request.isAnonymous();
            case ANY_ROLE, CREATE ->
                !request.isAnonymous() && access.authorizer(caller).anyRole().isEmpty();
            case ANY_GRANT -> access.authorizer(caller).hasAny(S3Access.KIND);
            case LIST -> access.mayAll(caller, Permission.Action.READ, name.with(request.parameter("prefix")));
            case READ_BUCKET -> access.mayAll(caller, Permission.Action.READ, name);
            case READ -> access.may(caller, Permission.Action.READ, name);
            case WRITE -> access.may(caller, Permission.Action.WRITE, name);
            case MULTIPART, UPLOAD ->
                access.may(caller, Permission.Action.WRITE, name) || request.admitForCreation(access);
            case ADMIN -> access.mayAll(caller, Permission.Action.ADMIN, name);
            case ROOT -> access.authorizer(caller).admin().isEmpty();
        };
    }

    /** An unsigned request must not start the service. */
    private boolean mayBePublic(S3Request request) {
        return cluster.isUsed() && !request.name.bucket().isEmpty();
    }

    private void run(S3Request request, Routes.Route found) throws IOException {
        boolean byRole = allows(found.need(), request);
        S3Access.require(byRole || (found.orPolicy().isPresent() && mayBePublic(request)));
        if (request.header(AclApi.HEADER).filter(AclApi.PUBLIC_READ::equals).isPresent()) {
            access.requireMayPublish(request.signed.caller(), request.name);
        }
        if (found.need() == Routes.Need.FORM) {
            request.lease.takeForm();
        } else if (request.isAnonymous()) {
            request.lease.takeAnonymous();
        }
        Routes.Route route = found;
        if (route.need() != Routes.Need.TOKEN) {
            cluster.open(request.name.bucket());
            objects.meta().catchUp();
            if (!request.name.bucket().isEmpty() && route.need() != Routes.Need.CREATE) {
                route = admit(request, route, byRole);
            }
        }
        if (route.need() == Routes.Need.CREATE || route.name().equals("PutObjectTagging")) {
            quotas.requireDisk();
        }
        if (route.need() == Routes.Need.UPLOAD) {
            quotas.requireCapacity(request.bucket());
        }
        route.action().run(request);
    }

    /** The checks that depend on the bucket. Returns the operation, which its website configuration may change. */
    private Routes.Route admit(S3Request request, Routes.Route found, boolean byRole) {
        Optional<Bucket> stored = objects.buckets().find(request.name.bucket());
        S3Access.require(byRole || stored.isPresent());
        Bucket bucket = stored.orElseThrow(Buckets::absent);
        request.setBucket(bucket);
        CorsRules.apply(bucket, request);
        boolean lists = found.orPolicy().equals(Optional.of(BucketPolicy.Action.ListBucket));
        Routes.Route route = lists && Website.isHomePage(bucket, request) ? routes.download() : found;
        S3Access.require(byRole || isPublic(bucket, route, request));
        cluster.residencyRefusal(request.name)
                .or(() -> request.header("x-amz-copy-source")
                        .flatMap(source -> cluster.residencyRefusal(ObjectName.parse(S3Request.decodePath(source)))))
                .ifPresent(reason -> {
                    throw S3Error.AccessDenied.because(reason);
                });
        if (route.need() == Routes.Need.UPLOAD) {
            ObjectLockApi.checkUpload(request, bucket, byRole, objects.instant());
        }
        BucketApi.requireOwner(bucket, request.header("x-amz-expected-bucket-owner"));
        return route;
    }

    private boolean isPublic(Bucket bucket, Routes.Route route, S3Request request) {
        BucketPolicy.Action action = route.orPolicy().orElseThrow();
        String version = request.parameter("versionId");
        ObjectName name = action == BucketPolicy.Action.GetObject ? Website.page(bucket, request) : request.name;
        if (route.need() == Routes.Need.ANY_GRANT) {
            // Each object is checked separately.
            return BucketPolicy.allowsAny(bucket, action);
        }
        // Overrides would let a link change the content type of a public object.
        boolean overrides = request.query.keySet().stream().anyMatch(each -> each.startsWith("response-"));
        return !overrides
                && (BucketPolicy.allows(bucket, action.forVersion(version), name.key(), request.parameter("prefix"))
                        || switch (action) {
                            case ListBucket, GetBucketLocation -> AclApi.isPublic(bucket);
                            case GetObject -> request.admitByAcl(objects.find(name, version));
                            default -> false;
                        });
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
                Tasks.failed("A request", failure);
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
