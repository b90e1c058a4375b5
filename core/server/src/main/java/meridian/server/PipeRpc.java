package meridian.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;

/** Remote procedure calls between two processes over pipes, with one line of JSON per request and response. */
public final class PipeRpc {

    private final OutputStream out;
    private final AtomicLong ids = new AtomicLong();
    private final Map<Long, CompletableFuture<JsonNode>> pending = new ConcurrentHashMap<>();
    private final Map<String, Handler<JsonNode, ?>> handlers = new ConcurrentHashMap<>();
    private volatile boolean ended;

    public PipeRpc(OutputStream out) {
        this.out = out;
    }

    /** Connects to a child process. A child calls its parent only after it has been called, so handlers can be registered until then. */
    public static PipeRpc to(Process child) {
        PipeRpc rpc = new PipeRpc(child.getOutputStream());
        Tasks.run(() -> rpc.serve(child.getInputStream()), Tasks.onPlatformThread("pipe-" + child.pid()));
        return rpc;
    }

    /** A method whose request or response is {@code Boolean} ignores that value. */
    public record Method<Q, R>(String name, Class<Q> request, Class<R> response) {}

    /** Runs on a thread of its own, and may block. */
    public interface Handler<Q, R> {
        R handle(Q request) throws InterruptedException, ExecutionException;
    }

    /** A handler without a result. */
    public interface Action<Q> {
        void run(Q request) throws InterruptedException, ExecutionException;
    }

    public <Q, R> void handle(Method<Q, R> method, Handler<Q, R> handler) {
        handlers.put(method.name, request -> handler.handle(Json.MAPPER.convertValue(request, method.request)));
    }

    public <Q> void perform(Method<Q, Boolean> method, Action<Q> action) {
        handle(method, request -> {
            action.run(request);
            return true;
        });
    }

    /** Does not block, even if the other process has stopped reading. */
    public <Q, R> CompletableFuture<R> call(Method<Q, R> method, Q request) {
        long id = ids.incrementAndGet();
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        pending.put(id, response);
        Tasks.run(() -> {
            if (ended
                    || !write(Json.object()
                            .put("id", id)
                            .put("method", method.name)
                            .putPOJO("request", request))) {
                response.completeExceptionally(new IOException("the other process has ended"));
            }
        });
        return response.whenComplete((_, _) -> pending.remove(id))
                .thenApply(json -> Json.MAPPER.convertValue(json, method.response));
    }

    /** Whether the other process has closed its end. */
    public boolean hasEnded() {
        return ended;
    }

    /** Serves requests and delivers responses, until the other process closes its end. */
    public void serve(InputStream in) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode message = Json.read(line);
                if (message.has("method")) {
                    Tasks.run(() -> write(invoke(message)));
                } else {
                    Optional.ofNullable(pending.get(message.path("id").asLong()))
                            .ifPresent(call -> complete(call, message));
                }
            }
        } catch (IOException _) {
            // The other process has exited.
        } finally {
            ended = true;
            pending.values()
                    .forEach(call -> call.completeExceptionally(new IOException("the other process has ended")));
        }
    }

    private static void complete(CompletableFuture<JsonNode> call, JsonNode response) {
        if (response.has("problems")) {
            call.completeExceptionally(new InvalidConfigException(
                    List.of(Json.MAPPER.convertValue(response.path("problems"), Problem[].class))));
        } else if (response.has("error")) {
            call.completeExceptionally(new IOException(response.path("error").asText()));
        } else {
            call.complete(response.path("result"));
        }
    }

    private JsonNode invoke(JsonNode message) {
        ObjectNode response = Json.object().put("id", message.path("id").asLong());
        try {
            Handler<JsonNode, ?> handler = handlers.get(message.path("method").asText());
            return handler == null
                    ? response.put("error", "unknown method")
                    : response.putPOJO("result", handler.handle(message.path("request")));
        } catch (InterruptedException | ExecutionException | RuntimeException | Error e) {
            Tasks.report(e);
            if (e.getCause() instanceof InvalidConfigException invalid) {
                return response.putPOJO("problems", invalid.problems());
            }
            return response.put("error", String.valueOf(e.getMessage()));
        }
    }

    /** Returns false if the other process has exited. */
    private synchronized boolean write(JsonNode message) {
        try {
            out.write(Json.MAPPER.writeValueAsBytes(message));
            out.write('\n');
            out.flush();
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
