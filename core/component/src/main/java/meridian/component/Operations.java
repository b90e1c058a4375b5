package meridian.component;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import meridian.access.Caller;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * The operations that commands and the console run on a node. Components register their handlers at startup. Each call is charged to its
 * caller (see {@link CallQuotas}), and its request is parsed only after the caller has been authorized.
 */
public final class Operations {
    public static final String INSPECT = "inspect";
    public static final String FINISH_UPGRADE = "finish-upgrade";

    /** A tree takes far more memory than its text, in proportion to its tokens. */
    private static final int TOKENS_MAX = 50_000;

    private static final int BYTES_PER_TOKEN = 100;

    /** The text, the parser's buffer, and the strings of the tree and of the handler's record. */
    private static final int BYTES_PER_CHARACTER = 4;

    private static final ObjectReader JSON =
            Json.limitedReader(StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX));

    private final Map<String, UserHandler> handlers = new ConcurrentHashMap<>();
    private final Set<String> forUsers = ConcurrentHashMap.newKeySet();
    private final Predicate<Caller> isRoot;
    private final CallQuotas quotas;

    /** Executes an operation, and may block. The operator receives the message of any exception. */
    @FunctionalInterface
    public interface Handler {
        JsonNode handle(JsonNode request) throws InterruptedException, ExecutionException;
    }

    /** A handler that checks the caller's permissions itself, before it calls {@link #parse}. */
    @FunctionalInterface
    interface UserHandler {
        JsonNode handle(Client client, String json) throws InterruptedException, ExecutionException;
    }

    /** @param from its address */
    public record Client(Caller caller, String from) {}

    /** @param bytesMax the memory for the requests of all users; root has as much again */
    public Operations(Predicate<Caller> isRoot, long bytesMax) {
        this.isRoot = isRoot;
        this.quotas = new CallQuotas(bytesMax);
    }

    /** Registers an operation that only root can run, through {@code ClusterConnection.run}. */
    public void handle(String name, Handler handler) {
        handlers.put(name, (_, json) -> handler.handle(parse(json)));
    }

    /** Registers an operation that every authenticated user can run. */
    void handleForUsers(String name, UserHandler handler) {
        handlers.put(name, handler);
        forUsers.add(name);
    }

    public boolean isForUsers(String name) {
        return forUsers.contains(name);
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new Refusal("The request cannot be read: " + e.getOriginalMessage());
        }
    }

    /** @throws Refusal if the request lacks a value that is not {@link Nullable} */
    static <Q> Q parse(String json, Class<Q> type) {
        JsonNode request = parse(json);
        requireValue(request, type, "its body");
        return Json.MAPPER.convertValue(request, type);
    }

    private static void requireValue(JsonNode value, Class<?> type, String name) {
        Refusal.unless(!value.isNull() && !value.isMissingNode(), "The request lacks " + name + ".");
        if (Collection.class.isAssignableFrom(type) || type == Map.class) {
            value.forEach(element -> requireValue(element, Object.class, "a value in " + name));
        } else if (type.isRecord() && value.isObject()) {
            for (RecordComponent field : type.getRecordComponents()) {
                boolean isOptional = field.getType().isPrimitive()
                        || field.getAnnotatedType().isAnnotationPresent(Nullable.class);
                if (!isOptional || value.hasNonNull(field.getName())) {
                    requireValue(value.path(field.getName()), field.getType(), "the field \"" + field.getName() + "\"");
                }
            }
        }
    }

    /** Completes with JSON. */
    public CompletableFuture<String> run(Client client, String name, String json) {
        UserHandler handler = handlers.get(name);
        if (handler == null) {
            return CompletableFuture.failedFuture(new Refusal(
                    "The node is starting, or does not run the component for this: try again, or another node."));
        }
        long bytes = (long) BYTES_PER_CHARACTER * json.length()
                + (long) BYTES_PER_TOKEN * Math.min(json.length(), TOKENS_MAX);
        CallQuotas.Charge charge;
        try {
            charge = isRoot.test(client.caller())
                    ? quotas.chargeRoot(name, bytes)
                    : quotas.chargeUser(Caller.nameOf(client.caller()), bytes);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<String> response = new CompletableFuture<>();
        Tasks.supply(() -> handler.handle(client, json).toString()).whenComplete((result, failure) -> {
            charge.release();
            if (failure == null) {
                response.complete(result);
            } else {
                response.completeExceptionally(Objects.requireNonNullElse(failure.getCause(), failure));
            }
        });
        return response;
    }
}
