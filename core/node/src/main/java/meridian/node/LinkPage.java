package meridian.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import meridian.base.NodeId;
import meridian.net.LinkShape;
import meridian.net.NettyTransport;
import meridian.server.HttpAnswer;
import meridian.server.HttpPage;
import meridian.server.HttpQuestion;

/** Lets an operator delay or cut the links to other nodes, to try out regions and failures. */
final class LinkPage implements HttpPage {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long DELAY_MILLIS_MAX = 60_000;

    private final NodeConfig.Links config;
    private final NettyTransport transport;

    LinkPage(NodeConfig.Links config, NettyTransport transport) {
        this.config = config;
        this.transport = transport;
    }

    /** Takes {@code {"to": "n2", "delayMillis": 40, "jitterMillis": 5, "cut": false}}; what is left out is as configured. */
    @Override
    public HttpAnswer answer(HttpQuestion question) {
        return shape(question.body().array());
    }

    private HttpAnswer shape(byte[] body) {
        if (!config.shapingAllowed()) {
            return HttpAnswer.text(HttpAnswer.FORBIDDEN, "Links are as they are: links.shaping-allowed is false.");
        }
        try {
            JsonNode wish = JSON.readTree(body);
            NodeId to = new NodeId(wish.path("to").asText());
            LinkShape shape = new LinkShape(
                    wish.has("delayMillis")
                            ? millis(wish, "delayMillis")
                            : config.delays().getOrDefault(to.name(), Duration.ZERO),
                    millis(wish, "jitterMillis"),
                    wish.path("cut").asBoolean());
            transport.shape(to, shape);
            return HttpAnswer.json(
                    HttpAnswer.OK, JSON.createObjectNode().put("to", to.name()).put("shape", shape.toString()));
        } catch (IOException | IllegalArgumentException e) {
            return HttpAnswer.text(HttpAnswer.BAD_REQUEST, "Not understood: " + e.getMessage());
        }
    }

    private static Duration millis(JsonNode wish, String field) {
        long millis = wish.path(field).asLong();
        if (millis > DELAY_MILLIS_MAX) {
            throw new IllegalArgumentException(field + " is " + millis + ": at most " + DELAY_MILLIS_MAX + " goes");
        }
        return Duration.ofMillis(millis);
    }
}
