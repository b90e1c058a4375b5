package meridian.zookeeper;

import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.time.Duration;
import meridian.component.FirstUse;
import meridian.component.NodeContext;
import meridian.server.Listener;
import meridian.server.PortConfig;

/** A connection that arrived before the server served for the first time. */
final class EarlyConnection extends FirstUse.Waiting {
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final boolean encrypted;

    private EarlyConnection(FirstUse port, Listener.Client client, boolean encrypted) {
        super(port, client);
        this.encrypted = encrypted;
    }

    static FirstUse holdPort(NodeContext node, PortConfig config, Runnable start) {
        FirstUse port = new FirstUse(node, WAIT_MAX, start);
        port.hold(
                config.listen(),
                client -> new EarlyConnection(port, client, config.tls().isPresent()));
        return port;
    }

    /** A request starts with its length, and a four-letter command with a lower-case letter. A web page can send neither. */
    @Override
    protected boolean admits(InetAddress remote, byte first) {
        return encrypted ? first == FirstUse.TLS_HANDSHAKE && isLocal() : first == 0 || first >= 'a';
    }

    /** The sender of a four-letter command may close its side before it has the response. */
    @Override
    protected void onData() {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        awaitProcess();
    }
}
