package meridian.worker.common;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.pipeline.WorkerApi;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.server.PipeRpc;
import org.jspecify.annotations.Nullable;

/** The calls to a node. They block, and throw if they fail. */
public abstract class NodeClient {
    private static volatile @Nullable NodeClient ofWorker;

    /** Returns the client of a worker process, which its tasks then use too. */
    public static NodeClient overPipe(PipeRpc rpc) {
        NodeClient client = new OverPipe(rpc);
        ofWorker = client;
        return client;
    }

    /** Returns the client of a task, within a worker or on an external cluster. */
    public static NodeClient ofTask(WorkerApi.Environment environment) {
        return Optional.ofNullable(ofWorker).orElseGet(() -> new OverHttp(environment));
    }

    public abstract <Q, R> R call(PipeRpc.Method<Q, R> method, Q request);

    /** Throws unless this is still the pipeline's newest attempt. */
    public void checkFence() {
        call(WorkerApi.CHECK_FENCE, true);
    }

    /** Saves a value for later attempts. */
    public void mark(String name, @Nullable String value) {
        call(WorkerApi.SAVE_MARK, new WorkerApi.Entry(name, value));
    }

    private static final class OverPipe extends NodeClient {
        private final PipeRpc rpc;

        OverPipe(PipeRpc rpc) {
            this.rpc = rpc;
        }

        @Override
        public <Q, R> R call(PipeRpc.Method<Q, R> method, Q request) {
            return rpc.call(method, request).join();
        }
    }

    private static final class OverHttp extends NodeClient {
        private final Nodes nodes;
        private final String token;

        OverHttp(WorkerApi.Environment environment) {
            this.nodes = new Nodes(environment);
            this.token = environment.login().token();
        }

        @Override
        public <Q, R> R call(PipeRpc.Method<Q, R> method, Q request) {
            byte[] body = Json.encode(request);
            try {
                return nodes.send((node, tls) -> {
                    HttpCall.Response response = new HttpCall(
                                    "POST", node.flowUrl() + WorkerApi.TASK_PATH + method.name(), Nodes.TIMEOUT)
                            .bearer(Optional.of(token))
                            .body("application/json", body)
                            .open(tls);
                    if (response.isSuccess()) {
                        return Json.MAPPER.readValue(response.bytes(), method.response());
                    }
                    String error = Bytes.wrap(response.bytes()).toUtf8();
                    if (response.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
                        throw new IOException(error);
                    }
                    throw new PipelineException(error);
                });
            } catch (IOException e) {
                throw new PipelineException("Failed to reach a node on its port flow.listen", e);
            }
        }
    }
}
