package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import meridian.pipeline.WorkerApi;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.HttpServer;
import meridian.server.Json;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Receives the {@link ConnectorCalls} of tasks on an external Flink cluster. Their token tells the pipeline and the attempt. */
final class TaskEndpoint implements HttpServer.Handler {
    private static final int PENDING_BYTES_MAX = 16 << 20;

    /** A request counts with this much besides its body. */
    private static final int REQUEST_BYTES = 16 << 10;

    private static final ObjectReader READER =
            Json.limitedReader(StreamReadConstraints.builder().maxTokenCount(100_000));

    private final Resources resources;
    private final Semaphore pendingBytes = new Semaphore(PENDING_BYTES_MAX);

    TaskEndpoint(Resources resources) {
        this.resources = resources;
    }

    @Override
    public CompletableFuture<AdminResponse> handle(AdminRequest request, Runnable authenticated) {
        Optional<ServiceAccount.Holder> holder = request.header("authorization")
                .flatMap(header -> ServiceAccount.identify(resources.node(), AdminRequest.token(header)));
        if (holder.isEmpty()) {
            return CompletableFuture.completedFuture(
                    AdminResponse.text(AdminResponse.FORBIDDEN, "The token belongs to no running pipeline."));
        }
        authenticated.run();
        int cost = request.body().length() + REQUEST_BYTES;
        if (!pendingBytes.tryAcquire(cost)) {
            return CompletableFuture.completedFuture(
                    AdminResponse.text(AdminResponse.UNAVAILABLE, "The node has too many pending requests."));
        }
        return Tasks.supply(() -> call(holder.get(), request))
                .whenComplete((_, _) -> pendingBytes.release(cost))
                .exceptionally(e -> AdminResponse.text(
                        Tasks.unwrap(e) instanceof Refusal refusal
                                        && !refusal.code().isTemporary()
                                ? AdminResponse.CONFLICT
                                : AdminResponse.UNAVAILABLE,
                        Tasks.messageOf(e)));
    }

    private AdminResponse call(ServiceAccount.Holder holder, AdminRequest request)
            throws IOException, InterruptedException, ExecutionException {
        FlowState state = resources.state();
        FlowState.Fence fence = state.fence(holder.pipeline())
                .get()
                .filter(newest -> newest.attempt() == holder.attempt())
                .orElseThrow(
                        () -> new Refusal(REFUSED, "Attempt " + holder.attempt() + " was replaced by a newer one."));
        Handlers handlers = new Handlers(new HashMap<>());
        new ConnectorCalls(
                        resources,
                        state.find(holder.pipeline())
                                .orElseThrow(() -> Refusal.notFound("pipeline", holder.pipeline()))
                                .pipeline(),
                        fence,
                        holder.caller())
                .register(handlers);
        PipeRpc.Handler<JsonNode, ?> handler = handlers.byPath.get(request.path());
        return handler == null
                ? AdminResponse.text(AdminResponse.NOT_FOUND, "There is no such method.")
                : AdminResponse.json(
                        AdminResponse.OK,
                        Json.tree(handler.handle(READER.readTree(request.body().array()))));
    }

    private record Handlers(Map<String, PipeRpc.Handler<JsonNode, ?>> byPath) implements ConnectorCalls.Registry {
        @Override
        public <Q, R> void handle(PipeRpc.Method<Q, R> method, PipeRpc.Handler<Q, R> handler) {
            byPath.put(
                    WorkerApi.TASK_PATH + method.name(),
                    json -> handler.handle(Json.MAPPER.convertValue(json, method.request())));
        }
    }
}
