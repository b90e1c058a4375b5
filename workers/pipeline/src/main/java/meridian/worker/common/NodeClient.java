package meridian.worker.common;

import meridian.pipeline.WorkerApi;
import meridian.server.PipeRpc;
import org.jspecify.annotations.Nullable;

/** The worker's calls to its node. They block, and throw if they fail. */
public record NodeClient(PipeRpc rpc) {
    public <Q, R> R call(PipeRpc.Method<Q, R> method, Q request) {
        return rpc.call(method, request).join();
    }

    /** Throws unless this is still the pipeline's newest attempt. */
    public void checkFence() {
        call(WorkerApi.CHECK_FENCE, true);
    }

    /** Saves a value for later attempts. */
    public void mark(String name, @Nullable String value) {
        call(WorkerApi.SAVE_MARK, new WorkerApi.Entry(name, value));
    }
}
