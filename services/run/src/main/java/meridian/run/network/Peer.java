package meridian.run.network;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import meridian.base.NodeId;
import meridian.run.ProcessSpec;
import meridian.run.ReleaseProcess;
import meridian.server.PrivateNetwork;

/** An instance or a run in the private network. Its address follows from its id, so all nodes know it without being told. */
public record Peer(String id, NodeId node, ReleaseProcess process) {
    /** The default ports are above those that Linux chooses for connections. */
    private static final int FIRST_DEFAULT_PORT = 61_100;

    private static final int DEFAULT_PORTS = 4000;

    /** The addresses of services are in 241.0.0.0/8. They have a meaning only within one application. */
    private static final int FIRST_SERVICE_ADDRESS = 241 << 24;

    private static final int SERVICE_ADDRESSES = 1 << 24;

    public record Port(int number, PrivateNetwork.Protocol protocol) {
        public static Port tcp(int number) {
            return new Port(number, PrivateNetwork.Protocol.TCP);
        }
    }

    public static String hostOf(String id) {
        return NetUtil.intToIpAddress(PrivateNetwork.FIRST_ADDRESS + hash(id, PrivateNetwork.ADDRESSES));
    }

    static String hostOfService(String name) {
        return NetUtil.intToIpAddress(FIRST_SERVICE_ADDRESS + hash(name, SERVICE_ADDRESSES));
    }

    /** Nodes of all versions must agree on it. */
    private static int hash(String text, int bound) {
        long hash = 0;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash + text.charAt(i)) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 32;
        }
        return Math.floorMod(hash, bound);
    }

    public String host() {
        return hostOf(id);
    }

    String application() {
        return process.origin().application();
    }

    /** Returns the name of its service in the application file. */
    String service() {
        return process.service().substring(application().length() + 1);
    }

    /** Returns its {@code $PORT}; 0 for none. By default instances differ in it, since clients such as Spring Cloud make their ids of it. */
    public int mainPort() {
        ProcessSpec spec = process.spec();
        if (!spec.listens()) {
            return 0;
        }
        return spec.ports().main() > 0 ? spec.ports().main() : FIRST_DEFAULT_PORT + hash(id, DEFAULT_PORTS);
    }

    /** Returns the ports at which it can be reached. */
    public List<Port> ports() {
        ProcessSpec spec = process.spec();
        if (!spec.listens()) {
            return List.of();
        }
        List<Port> ports = new ArrayList<>(List.of(Port.tcp(mainPort())));
        spec.ports().exposed().forEach(each -> ports.add(Port.tcp(each)));
        spec.limits().sandbox().ports().forEach(each -> ports.add(Port.tcp(each)));
        spec.ports()
                .published()
                .forEach(each -> ports.add(new Port(
                        each.inner(), each.isUdp() ? PrivateNetwork.Protocol.UDP : PrivateNetwork.Protocol.TCP)));
        return ports.stream().distinct().toList();
    }
}
