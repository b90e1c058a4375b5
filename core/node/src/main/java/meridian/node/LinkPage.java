package meridian.node;

import static meridian.server.Refusal.Code.PERMISSION_DENIED;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import meridian.access.Caller;
import meridian.base.NodeId;
import meridian.component.AccessControl;
import meridian.component.AdminAuth;
import meridian.net.LinkShape;
import meridian.net.NettyTransport;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;

/** Lets an operator delay or cut the links to other nodes, to simulate regions and failures. */
record LinkPage(NodeConfig.Links config, NettyTransport transport, AccessControl access, AdminAuth guard)
        implements AdminHandler {
    private static final long DELAY_MILLIS_MAX = 60_000;

    /**
     * Requires the root role or the owner's secret. Both are checked on this node alone, since a node that is cut off
     * must still accept the request that reconnects it.
     */
    @Override
    public AdminResponse respond(AdminRequest question) {
        if (access.isOwnerSecret(question.token().orElse(""))) {
            return shape(question);
        }
        return guard.forUsers(this::shapeAs).respond(question);
    }

    private AdminResponse shapeAs(AdminRequest question, Caller caller) {
        if (access.authorizer(caller).admin().isPresent()) {
            throw new Refusal(PERMISSION_DENIED, "This requires the root role.");
        }
        return shape(question);
    }

    /**
     * Takes {@code {"to": "n2", "delayMillis": 40, "jitterMillis": 5, "cut": false}}; omitted fields use the configured
     * values.
     */
    private AdminResponse shape(AdminRequest question) {
        if (!config.shapingAllowed()) {
            return AdminResponse.text(AdminResponse.FORBIDDEN, "Links are unchanged: links.shaping-allowed is false.");
        }
        try {
            JsonNode request = Json.read(question.body().array());
            NodeId to = new NodeId(request.path("to").asText());
            LinkShape shape = new LinkShape(
                    request.has("delayMillis")
                            ? millis(request, "delayMillis")
                            : config.delays().getOrDefault(to.name(), Duration.ZERO),
                    millis(request, "jitterMillis"),
                    request.path("cut").asBoolean());
            transport.shape(to, shape);
            return AdminResponse.json(
                    AdminResponse.OK, Json.object().put("to", to.name()).put("shape", shape.toString()));
        } catch (IOException | IllegalArgumentException e) {
            return AdminResponse.text(AdminResponse.BAD_REQUEST, "Not understood: " + e.getMessage());
        }
    }

    private static Duration millis(JsonNode request, String field) {
        long millis = request.path(field).asLong();
        if (millis > DELAY_MILLIS_MAX) {
            throw new IllegalArgumentException(field + " is " + millis + ": at most " + DELAY_MILLIS_MAX + " goes");
        }
        return Duration.ofMillis(millis);
    }
}
