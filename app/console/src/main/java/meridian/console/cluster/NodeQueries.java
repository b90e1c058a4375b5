package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.server.Refusal;

/**
 * Scatter-gather JSON queries to all nodes. Peers are mutually authenticated, so authorization happens on the node that
 * receives the browser's request.
 */
public final class NodeQueries {
    private static final Rpc.Spec<JsonNode, JsonNode> ASK = Rpc.Spec.bulk("console", JsonNode.class, JsonNode.class);

    private static final String ABOUT = "about";

    private final Rpc<JsonNode, JsonNode> rpc;

    /** @param responses this node's query handlers, by topic */
    public NodeQueries(Cluster cluster, Map<String, Function<JsonNode, JsonNode>> responses) {
        this.rpc = cluster.rpc(
                ASK,
                question -> Objects.requireNonNull(
                                responses.get(question.path(ABOUT).asText()), "unknown question")
                        .apply(question));
    }

    /**
     * Queries all nodes in parallel, including this one.
     *
     * @return the responses by node name, without those that timed out
     */
    public Map<String, JsonNode> request(String about, ObjectNode details, Duration timeout)
            throws InterruptedException {
        Map<String, JsonNode> responses = new TreeMap<>();
        try {
            rpc.callAll(details.deepCopy().put(ABOUT, about), timeout)
                    .get()
                    .forEach((node, response) -> responses.put(node.name(), response));
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return responses;
    }

    /** Queries all nodes on behalf of a page, whose request fails if the node stops meanwhile. */
    public Map<String, JsonNode> forPage(String about, ObjectNode details, Duration timeout) {
        return Refusal.unlessStopping(() -> request(about, details, timeout));
    }
}
