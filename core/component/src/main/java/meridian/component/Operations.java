package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import meridian.command.Json;
import meridian.server.Refusal;

/** Registry of operator operations on the client port. Components register their handlers at startup. */
public final class Operations {
    private static final int AT_ONCE = 16;

    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();
    private final Semaphore running = new Semaphore(AT_ONCE);

    public static final String INSPECT = "inspect";
    public static final String BACK_UP = "back-up";
    public static final String FINISH_UPGRADE = "finish-upgrade";

    /** May block. The operator receives the message of any exception. */
    @FunctionalInterface
    public interface Handler {
        JsonNode handle(JsonNode request) throws InterruptedException, ExecutionException;
    }

    /** Only root can run it, through {@code ClusterConnection.run}. */
    public void handle(String name, Handler handler) {
        handlers.put(name, handler);
    }

    /** Completes with JSON. */
    public CompletableFuture<String> run(String name, String json) {
        Handler handler = handlers.get(name);
        if (handler == null || !running.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    new Refusal(
                            "The node is starting or busy, or does not run the component for this: try again, or another node."));
        }
        CompletableFuture<String> report = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                report.complete(handler.handle(Json.read(json)).toString());
            } catch (Exception e) {
                report.completeExceptionally(e);
            } finally {
                running.release();
            }
        });
        return report;
    }
}
