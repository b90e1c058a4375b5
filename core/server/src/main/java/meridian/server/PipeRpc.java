package meridian.server;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import meridian.server.config.InvalidConfigException;
import meridian.server.config.InvalidConfigException.Problem;

/** Remote procedure calls between two processes over pipes, with one line of JSON per request and response. */
public final class PipeRpc {

    /** The other process may be hostile. These limits keep it from exhausting the memory of this one. */
    private static final int LINE_BYTES_MAX = 32 << 20;

    private static final int CALLS_MAX = 4096;
    private static final ObjectReader READER = Json.limitedReader(
            StreamReadConstraints.builder().maxStringLength(LINE_BYTES_MAX).maxTokenCount(1_000_000));

    /** The bytes of the requests that have no response yet. Each counts with at least an equal share. */
    private final Semaphore requestBytes = new Semaphore(LINE_BYTES_MAX);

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

    /** Runs on a thread of its own, and may block. The caller receives a {@link Refusal} with its code, and any other failure as an {@link IOException}. */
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

    /** Serves requests and delivers responses, until the other process closes its end or breaks the protocol. */
    public void serve(InputStream in) {
        try (Lines lines = new Lines(in)) {
            for (byte[] line = lines.next(); line.length > 0; line = lines.next()) {
                JsonNode message = READER.readTree(line);
                if (message.has("method")) {
                    accept(message, Math.max(line.length, LINE_BYTES_MAX / CALLS_MAX));
                } else {
                    Optional.ofNullable(pending.get(message.path("id").asLong()))
                            .ifPresent(call -> complete(call, message));
                }
            }
        } catch (IOException _) {
            // The other process has exited, or sent something else than a message.
        } finally {
            ended = true;
            pending.values()
                    .forEach(call -> call.completeExceptionally(new IOException("the other process has ended")));
        }
    }

    /** A request beyond the limit fails. It cannot wait, since the running ones may need responses that follow it in the pipe. */
    private void accept(JsonNode request, int bytes) {
        if (!requestBytes.tryAcquire(bytes)) {
            write(Json.object().put("id", request.path("id").asLong()).put("error", "too many calls are running"));
            return;
        }
        Tasks.run(() -> {
            try {
                write(invoke(request));
            } finally {
                requestBytes.release(bytes);
            }
        });
    }

    /** Splits a stream into lines of limited length. */
    private static final class Lines implements AutoCloseable {
        private final InputStream in;
        private final byte[] buffer = new byte[16 << 10];
        private int start;
        private int end;

        Lines(InputStream in) {
            this.in = in;
        }

        /** Returns the next line with its line feed, or nothing at the end of the stream. */
        byte[] next() throws IOException {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            while (line.size() <= LINE_BYTES_MAX - buffer.length) {
                if (start == end) {
                    start = 0;
                    end = in.read(buffer);
                    if (end < 0) {
                        return new byte[0];
                    }
                }
                int from = start;
                boolean isComplete = false;
                while (start < end && !isComplete) {
                    isComplete = buffer[start++] == '\n';
                }
                line.write(buffer, from, start - from);
                if (isComplete) {
                    return line.toByteArray();
                }
            }
            throw new IOException("the line is too long");
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }

    private static void complete(CompletableFuture<JsonNode> call, JsonNode response) {
        if (response.has("problems")) {
            call.completeExceptionally(new InvalidConfigException(
                    List.of(Json.MAPPER.convertValue(response.path("problems"), Problem[].class))));
        } else if (response.has("error")) {
            String message = response.path("error").asText();
            Optional<Refusal.Code> code =
                    Refusal.Code.named(response.path("code").asText());
            call.completeExceptionally(code.isPresent() ? new Refusal(code.get(), message) : new IOException(message));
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
            return switch (Tasks.unwrap(e)) {
                case InvalidConfigException invalid -> response.putPOJO("problems", invalid.problems());
                case Refusal refusal ->
                    response.put("error", refusal.getMessage())
                            .put("code", refusal.code().name());
                default -> response.put("error", String.valueOf(e.getMessage()));
            };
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
