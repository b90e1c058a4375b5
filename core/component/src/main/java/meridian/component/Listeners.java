package meridian.component;

import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.server.EventLoops;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.Sockets;

/** Binds the ports of one component. While another process has one of them, binding is retried and the component's status is {@code FAILED}. */
public final class Listeners {
    private final String component;
    private final EventLoops loops;
    private final Disk disk;
    private final BooleanSupplier requiresLogin;
    private final List<Listener> all = new CopyOnWriteArrayList<>();

    /** @param requiresLogin whether access control is on */
    public Listeners(String component, EventLoops loops, Disk disk, BooleanSupplier requiresLogin) {
        this.requiresLogin = requiresLogin;
        this.component = component;
        this.loops = loops;
        this.disk = disk;
    }

    /** Binds a TCP port on the node's event loops. */
    public Listener bind(PortConfig port, int connectionsMax) {
        return bind(Sockets.on(loops), port, connectionsMax, Optional.empty());
    }

    /** Binds a TCP port whose clients speak only HTTP/2. */
    public Listener bindHttp2(PortConfig port, int connectionsMax) {
        return track(Listener.bindHttp2OrRetry(Sockets.on(loops), component, port, connectionsMax, disk)
                .withLogins(requiresLogin));
    }

    /** Binds a port on other event loops, for UDP too if there is a handler for datagrams. */
    public Listener bind(Sockets sockets, PortConfig port, int connectionsMax, Optional<ChannelHandler> datagrams) {
        return track(Listener.bindOrRetry(sockets, component, port, connectionsMax, disk, datagrams)
                .withLogins(requiresLogin));
    }

    /** Binds an {@link PortSpec#auxiliary auxiliary} port for TCP and UDP. */
    public Listener bind(
            Sockets sockets, PortSpec port, Address address, int connectionsMax, ChannelHandler datagrams) {
        return track(Listener.bindOrRetry(sockets, component + "." + port.key(), address, connectionsMax, datagrams));
    }

    private Listener track(Listener listener) {
        all.add(listener);
        return listener;
    }

    public Optional<String> bindError() {
        return all.stream().flatMap(listener -> listener.bindError().stream()).findFirst();
    }
}
