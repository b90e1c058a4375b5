package meridian.flow;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.UNAUTHENTICATED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Formats;
import meridian.base.Ticker;
import meridian.cluster.SystemState;
import meridian.command.ApiError;
import meridian.component.Callers;
import meridian.component.NodeContext;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.Source;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.HttpServer;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Appends the JSON of {@code POST /PIPELINE/SOURCE} to the source's topic, whether or not its worker runs. */
final class Webhooks implements HttpServer.Handler {
    static final int BODY_BYTES_MAX = 1 << 20;
    private static final int RECORDS_MAX = 10_000;
    private static final int PENDING_BYTES_MAX = 8 << 20;
    /** What a request costs besides its body. */
    private static final int REQUEST_BYTES = 16 << 10;

    private static final int CONTENT_TOO_LARGE = 413;

    private static final Duration BACKLOG_AGE_MAX = Duration.ofSeconds(1);
    private static final Pattern PATH = Pattern.compile("/([\\w-]{1,63})/(\\w{1,63})");

    final LongAdder accepted = new LongAdder();
    final LongAdder throttled = new LongAdder();
    private final Resources resources;
    private final NodeContext node;
    private final Semaphore pendingBytes = new Semaphore(PENDING_BYTES_MAX);
    private final Map<String, Backlog> backlogs = new ConcurrentHashMap<>();

    private record Backlog(long records, long nanos) {}

    Webhooks(Resources resources) {
        this.resources = resources;
        this.node = resources.node();
    }

    @Override
    public CompletableFuture<AdminResponse> handle(AdminRequest request, Runnable authenticated) {
        Matcher path = PATH.matcher(request.path());
        if (!request.method().equals("POST") || !path.matches()) {
            return error(NOT_FOUND, "Expected POST /PIPELINE/SOURCE.");
        }
        if (request.body().length() > BODY_BYTES_MAX) {
            ApiError error = new ApiError(INVALID, "The body exceeds " + Formats.bytes(BODY_BYTES_MAX) + ".");
            return CompletableFuture.completedFuture(AdminResponse.json(CONTENT_TOO_LARGE, Json.tree(error)));
        }
        // Many senders can be given only a URL.
        Optional<String> token =
                request.header("authorization").map(AdminRequest::token).or(() -> request.parameter("token"));
        boolean local = resources.config().port().isOpen() || new Address(request.from(), 0).isLoopback();
        return node.access()
                .callers()
                .authenticate(token, Optional.empty(), local ? Caller.ANONYMOUS : Caller.UNAUTHENTICATED)
                .handle((caller, failure) -> {
                    if (failure != null) {
                        return CompletableFuture.completedFuture(unavailable(Callers.NOT_CHECKED));
                    }
                    Authorizer user = node.access().authorizer(caller);
                    if (!Permissions.may(user, Permissions.FLOW, Permission.Action.WRITE, path.group(1))) {
                        node.audit()
                                .record(new AuditEntry(
                                        Caller.nameOf(caller),
                                        request.from(),
                                        "Flow/webhook",
                                        request.path(),
                                        AuditEntry.Outcome.REFUSED,
                                        "permission denied"));
                        return user.login().isPresent()
                                ? error(UNAUTHENTICATED, "A valid token is required.")
                                : error(PERMISSION_DENIED, "Permission denied.");
                    }
                    authenticated.run();
                    return admit(path.group(1), path.group(2), request.body());
                })
                .thenCompose(response -> response);
    }

    private CompletableFuture<AdminResponse> admit(String pipeline, String source, Bytes body) {
        int cost = body.length() + REQUEST_BYTES;
        if (!pendingBytes.tryAcquire(cost)) {
            return CompletableFuture.completedFuture(throttle("The node has too many pending requests."));
        }
        return Tasks.supply(() -> {
            try {
                return append(pipeline, source, body);
            } catch (Refusal e) {
                return e.code().isTemporary()
                        ? unavailable(e.getMessage())
                        : ApiError.of(e).response();
            } catch (SystemState.Unavailable e) {
                return unavailable(String.valueOf(e.getMessage()));
            } finally {
                pendingBytes.release(cost);
            }
        });
    }

    private static AdminResponse unavailable(String message) {
        return new ApiError(UNAVAILABLE, message).response().with("retry-after", "1");
    }

    private AdminResponse append(String pipeline, String source, Bytes body) {
        node.residencies().strictRefusal(PipelineKind.KIND.id(pipeline)).ifPresent(reason -> {
            throw new Refusal(PERMISSION_DENIED, reason);
        });
        Input.Webhook webhook = find(pipeline, source)
                .or(() -> {
                    node.state().catchUp();
                    return find(pipeline, source);
                })
                .orElseThrow(() -> new Refusal(NOT_FOUND, "There is no such webhook, or its pipeline is stopped."));
        List<byte[]> records = split(body.toUtf8());
        node.diskAlarm().refusal().ifPresent(reason -> {
            throw new Refusal(UNAVAILABLE, reason);
        });
        Names names = Names.of(pipeline);
        try {
            if (backlog(names, source) >= webhook.backlogMax()) {
                return throttle("The pipeline has too many unprocessed records.");
            }
            resources.topics().append(names.webhook(source), records);
        } catch (Refusal e) {
            // The sender is not at fault, even if the topic does not exist yet.
            return unavailable(e.getMessage());
        }
        accepted.add(records.size());
        return AdminResponse.json(AdminResponse.OK, Json.object().put("accepted", records.size()));
    }

    private Optional<Input.Webhook> find(String pipeline, String source) {
        return resources
                .state()
                .find(pipeline)
                .filter(each -> each.deployment().goal() != Deployment.Goal.STOPPED)
                .map(each -> each.pipeline().sources().get(source))
                .map(Source::input)
                .filter(Input.Webhook.class::isInstance)
                .map(Input.Webhook.class::cast);
    }

    /** One request measures it again, while the others use the last value. */
    private long backlog(Names names, String source) {
        String topic = names.webhook(source);
        Ticker ticker = node.environment().ticker();
        Backlog last = backlogs.get(topic);
        if (last == null
                || (ticker.since(last.nanos).compareTo(BACKLOG_AGE_MAX) > 0
                        && backlogs.replace(topic, last, new Backlog(last.records, ticker.nanos())))) {
            last = new Backlog(resources.topics().lag(names.group(source), topic), ticker.nanos());
            backlogs.values().removeIf(old -> ticker.since(old.nanos).toHours() > 0);
            backlogs.put(topic, last);
        }
        return last.records;
    }

    /** An object, an array of objects, or one object after the other. */
    static List<byte[]> split(String body) {
        List<byte[]> records = new ArrayList<>();
        try (JsonParser json = new JsonFactory().createParser(body)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token.isScalarValue() || (json.isExpectedStartObjectToken() && records.size() == RECORDS_MAX)) {
                    throw new Refusal(INVALID, "Expected up to " + RECORDS_MAX + " JSON objects.");
                }
                if (json.isExpectedStartObjectToken()) {
                    int start = (int) json.currentTokenLocation().getCharOffset();
                    records.add(Bytes.utf8(body.substring(start, (int)
                                    json.skipChildren().currentLocation().getCharOffset()))
                            .array());
                }
            }
        } catch (IOException e) {
            throw new Refusal(INVALID, "The body is not JSON.", e);
        }
        return records;
    }

    private AdminResponse throttle(String reason) {
        throttled.increment();
        return new ApiError(BUSY, reason).response().with("retry-after", "1");
    }

    private static CompletableFuture<AdminResponse> error(Refusal.Code code, String message) {
        return CompletableFuture.completedFuture(new ApiError(code, message).response());
    }
}
