package meridian.component;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import meridian.server.Tasks;

/** Finds the IP addresses of the cluster's machines. */
public final class MemberAddresses {
    private final NodeContext node;

    /** A name keeps its last addresses while DNS fails. */
    private final Map<String, List<InetAddress>> known = new HashMap<>();

    public MemberAddresses(NodeContext node) {
        this.node = node;
    }

    /** Returns all addresses of this machine, and those at which it reaches the other members. It blocks to resolve their names. */
    public synchronized Set<InetAddress> all() {
        Set<String> hosts = new HashSet<>(Set.of(node.locality().host()));
        node.links().links().forEach(link -> hosts.add(link.address().host()));
        known.keySet().retainAll(hosts);
        for (String host : hosts) {
            List<InetAddress> found = resolve(host);
            if (!found.isEmpty()) {
                known.put(host, found);
            }
        }
        Set<InetAddress> all = new HashSet<>(ofThisMachine());
        known.values().forEach(all::addAll);
        return all;
    }

    public static List<InetAddress> ofThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns none for an unknown name, and at once if the thread is interrupted. A lookup itself ignores interrupts. */
    public static List<InetAddress> resolve(String host) {
        if (Thread.currentThread().isInterrupted()) {
            return List.of();
        }
        try {
            return Tasks.supply(() -> lookUp(host)).get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return List.of();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    private static List<InetAddress> lookUp(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
