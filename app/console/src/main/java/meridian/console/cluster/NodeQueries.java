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
import meridian.net.Service;

/**
 * Asks all nodes for what only each of them knows, in JSON. Nodes have proved to each other who they are, so what somebody may
 * know is decided where a browser asks.
 */
public final class NodeQueries {
    private static final Rpc.Spec<JsonNode, JsonNode> ASK = new Rpc.Spec<>(
            new Service(60, "console", Service.Lane.BULK),
            Rpc.Codec.json(JsonNode.class),
            Rpc.Codec.json(JsonNode.class));
    private static final String ABOUT = "about";

    private final Rpc<JsonNode, JsonNode> rpc;

    /** @param answers what this node says to others and to itself, by what the question is about */
    public NodeQueries(Cluster cluster, Map<String, Function<JsonNode, JsonNode>> answers) {
        this.rpc = cluster.rpc(
                ASK,
                question -> Objects.requireNonNull(
                                answers.get(question.path(ABOUT).asText()), "unknown question")
                        .apply(question));
    }

    /**
     * Asks all at once, this node too.
     *
     * @return the responses by the nodes' names, without those that timed out
     */
    public Map<String, JsonNode> ask(String about, ObjectNode details, Duration timeout) throws InterruptedException {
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
}
