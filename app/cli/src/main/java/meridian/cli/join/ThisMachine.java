package meridian.cli.join;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.Failure;
import meridian.component.MemberAddresses;
import meridian.node.pki.Authority;

/** Finds the defaults for a node's name and address. */
final class ThisMachine {
    /** It is reserved for documentation, so only the default route leads there. */
    private static final Address INTERNET = new Address("192.0.2.1", 9);

    private ThisMachine() {}

    static String name() {
        return Bytes.wrap(Machine.disk().read(Path.of("/proc/sys/kernel/hostname")))
                .toUtf8()
                .strip();
    }

    /** Returns its name, and its full name in DNS. */
    static List<String> names() {
        Stream<String> full = MemberAddresses.resolve(name()).stream()
                .map(InetAddress::getCanonicalHostName)
                .filter(each -> each.startsWith(name() + "."));
        return Stream.concat(Stream.of(name()), full).filter(Authority::isHost).toList();
    }

    /**
     * Returns the address from which it reaches another node, or else the internet. Its name would not do, since that often resolves
     * only on the machine itself.
     */
    static String address(Optional<Address> other) {
        Address target = other.orElse(INTERNET);
        // Connecting a datagram socket chooses a route, and sends nothing.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(target.host(), target.port()));
            if (!socket.getLocalAddress().isAnyLocalAddress()) {
                return socket.getLocalAddress().getHostAddress();
            }
        } catch (IOException | UncheckedIOException _) {
            // There is no route.
        }
        return MemberAddresses.ofThisMachine().stream()
                .filter(each -> each instanceof Inet4Address && !each.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElseThrow(
                        () -> new Failure("This machine has no IPv4 address: say with --host where others reach it."));
    }
}
