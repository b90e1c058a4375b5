package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import meridian.access.Caller;
import meridian.command.Json;
import meridian.server.Refusal;

/** Registry of operator operations on the client port. Components register their handlers at startup. */
public final class Operations {
    private static final int AT_ONCE = 16;

    private final Map<String, UserHandler> handlers = new ConcurrentHashMap<>();
    private final Set<String> forUsers = ConcurrentHashMap.newKeySet();
    private final Semaphore rootPermits = new Semaphore(AT_ONCE);
    /** Separate, so that users cannot keep root's operations from running. */
    private final Semaphore userPermits = new Semaphore(4 * AT_ONCE);

    public static final String INSPECT = "inspect";
    public static final String FINISH_UPGRADE = "finish-upgrade";

    /** May block. The operator receives the message of any exception. */
    @FunctionalInterface
    public interface Handler {
        JsonNode handle(JsonNode request) throws InterruptedException, ExecutionException;
    }

    /** As {@link Handler}, and it checks the caller's permissions itself. */
    @FunctionalInterface
    public interface UserHandler {
        JsonNode handle(Client client, JsonNode request) throws InterruptedException, ExecutionException;
    }

    /** @param from its address */
    public record Client(Caller caller, String from) {}

    /** Only root can run it, through {@code ClusterConnection.run}. */
    public void handle(String name, Handler handler) {
        handlers.put(name, (_, request) -> handler.handle(request));
    }

    /** Every authenticated user can run it. */
    public void handleForUsers(String name, UserHandler handler) {
        handlers.put(name, handler);
        forUsers.add(name);
    }

    public boolean isForUsers(String name) {
        return forUsers.contains(name);
    }

    /** Completes with JSON. */
    public CompletableFuture<String> run(Client client, String name, String json) {
        Semaphore running = isForUsers(name) ? userPermits : rootPermits;
        UserHandler handler = handlers.get(name);
        if (handler == null || !running.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new Refusal(
                            "The node is starting or busy, or does not run the component for this: try again, or another node."));
        }
        CompletableFuture<String> report = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                report.complete(handler.handle(client, Json.read(json)).toString());
            } catch (Exception e) {
                report.completeExceptionally(e);
            } finally {
                running.release();
            }
        });
        return report;
    }
}
