package meridian.messaging.route;

import io.netty.channel.EventLoop;
import java.util.HexFormat;
import meridian.base.Address;
import meridian.component.NodeContext;
import org.jspecify.annotations.Nullable;

/** What the parts of one node's messaging share. */
public record Broker(NodeContext node, MessagingConfig config, Router router, FlowControl flow, Stats stats) {
    public Broker(NodeContext node, MessagingConfig config, EventLoop loop) {
        this(
                node,
                config,
                new Router(config.subscriptionBytes(), node.environment().randomness()),
                new FlowControl(loop),
                new Stats());
    }

    /** See {@link Router#publish}. */
    public boolean publish(Message message, @Nullable Object excluded) {
        stats.add(Stats.Total.RECEIVED, 1);
        stats.add(Stats.Total.RECEIVED_BYTES, message.length());
        return router.publish(message, excluded);
    }

    /** Where clients reach this node. */
    public Address advertised() {
        return new Address(
                config.advertisedHost().orElse(node.locality().host()),
                config.port().listen().port());
    }

    public String randomId() {
        return HexFormat.of()
                .withUpperCase()
                .toHexDigits(node.environment().randomness().nextLong());
    }
}
