package meridian.flow;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.regex.Pattern;
import meridian.access.Caller;
import meridian.cluster.JsonRow;
import meridian.pipeline.Names;
import meridian.pipeline.Pipeline;
import meridian.pipeline.WorkerApi;
import meridian.server.PipeRpc;
import meridian.server.Refusal;

/** Serves the calls of an attempt's sources, lookups and sinks. They come from its worker, or through {@link TaskEndpoint}. */
record ConnectorCalls(Resources resources, Pipeline pipeline, FlowState.Fence fence, Caller caller) {
    /** Receives the handler of each method. */
    interface Registry {
        <Q, R> void handle(PipeRpc.Method<Q, R> method, PipeRpc.Handler<Q, R> handler);
    }

    void register(Registry calls) {
        FlowState state = resources.state();
        calls.handle(WorkerApi.CHECK_FENCE, _ -> {
            state.checkFence(fence);
            return true;
        });
        calls.handle(WorkerApi.CHECK_POSITION, this::check);
        calls.handle(WorkerApi.ADVANCE, this::advance);
        calls.handle(WorkerApi.READ_MARKS, _ -> {
            state.checkFence(fence);
            resources.node().state().catchUp();
            return new WorkerApi.Marks(state.marks(pipeline.name()));
        });
        calls.handle(
                WorkerApi.WRITE_KEYS,
                request -> resources
                        .keys()
                        .write(
                                pipeline.sink(request.sink()).output(),
                                caller,
                                request.entries(),
                                () -> check(request.position())));
        resources.keys().serveReads(calls, pipeline, caller);
    }

    private boolean check(WorkerApi.Position position) {
        return advance(new WorkerApi.Advance(position, position.value()));
    }

    /** A request that is repeated succeeds again. */
    private boolean advance(WorkerApi.Advance request) {
        String mark = request.from().mark();
        Refusal.unless(
                Resources.stagingTopics(pipeline, new Names(pipeline.name(), fence.epoch())).keySet().stream()
                                .anyMatch(topic -> mark.matches(Pattern.quote(topic) + "/\\d{1,3}"))
                        && request.to().matches("\\d{1,18} \\d{1,18}"),
                INVALID,
                "That is not the position of a sink.");
        JsonRow<String> row = resources.state().mark(pipeline.name(), mark);
        resources.state().fenced(fence, txn -> {
            String current = row.get(txn).orElse(WorkerApi.Position.START);
            if (!current.equals(request.to())) {
                Refusal.unless(
                        current.equals(request.from().value()), REFUSED, "These rows have been delivered already.");
                row.put(txn, request.to());
            }
        });
        return true;
    }
}
