package meridian.server;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;

/**
 * Finds the process that listens on a port, so that an error can name it. Reads Linux's {@code /proc}; on other
 * systems, and for other users' processes, it finds nothing.
 */
public final class PortOwner {
    private static final String LISTENING = "0A";
    private static final int LOCAL_ADDRESS = 1;
    private static final int STATE = 3;
    private static final int REMOTE_ADDRESS = 2;
    private static final int USER = 7;
    private static final int INODE = 9;

    /** The kernel may skip a line of its table while other sockets come and go. */
    private static final int READS_MAX = 3;

    private PortOwner() {}

    /**
     * Starts a listener. A bind usually fails because the port is in use, so the error names its owner.
     *
     * @param setting the address's name in the configuration
     * @throws Refusal if it cannot be started
     */
    public static <T> T claim(String setting, Address address, Supplier<T> start) {
        try {
            return start.get();
        } catch (Listener.PortUnavailable e) {
            throw new Refusal(REFUSED, String.valueOf(e.getMessage()), e);
        } catch (UncheckedIOException e) {
            throw new Refusal(REFUSED, refusal(setting, address, e), e);
        } catch (IllegalArgumentException e) {
            throw new Refusal(REFUSED, setting.substring(0, setting.indexOf('.')) + ": " + e.getMessage(), e);
        }
    }

    /** The error message for an address that cannot be bound. */
    public static String refusal(String setting, Address address, Throwable reason) {
        if (!isOwn(address)) {
            return setting + " " + address
                    + ": this machine has no such address. Choose one that it has, or 0.0.0.0 for all.";
        }
        return find(address.port())
                .map(owner -> setting + " " + address + " is in use by " + owner
                        + ": stop that process or choose another port.")
                .orElseGet(() -> setting + " " + address + " cannot be listened on (" + reason.getMessage()
                        + "): choose another port.");
    }

    private static boolean isOwn(Address address) {
        try {
            InetAddress wanted = InetAddress.getByName(address.host());
            return wanted.isAnyLocalAddress()
                    || wanted.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(wanted) != null;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns the id of the user whose socket has connected to a port of this machine. A socket that its process has
     * closed has none. It blocks for a few milliseconds.
     */
    public static OptionalInt userOfClient(InetSocketAddress client, InetSocketAddress server) {
        String from = inTable(client);
        String to = inTable(server);
        for (int i = 0; i < READS_MAX; i++) {
            try (BufferedReader table = Files.newBufferedReader(Path.of("/proc/self/net/tcp"))) {
                for (String line = table.readLine(); line != null; line = table.readLine()) {
                    List<String> fields =
                            line.contains(from) ? List.of(line.strip().split("\\s+")) : List.of();
                    if (fields.size() > INODE
                            && fields.get(LOCAL_ADDRESS).equals(from)
                            && fields.get(REMOTE_ADDRESS).equals(to)
                            && !fields.get(INODE).equals("0")) {
                        return OptionalInt.of(Integer.parseUnsignedInt(fields.get(USER)));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return OptionalInt.empty();
    }

    /** Returns the id of the user who owns a file. */
    public static int userOfFile(Path file) {
        try {
            return (int) Files.getAttribute(file, "unix:uid");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String inTable(InetSocketAddress address) {
        int host = ByteBuffer.wrap(address.getAddress().getAddress())
                .order(ByteOrder.nativeOrder())
                .getInt();
        return "%08X:%04X".formatted(host, address.getPort());
    }

    static Optional<String> find(int port) {
        try {
            Set<String> sockets = listeningSockets(port);
            return sockets.isEmpty() ? Optional.empty() : ownerOf(sockets);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Set<String> listeningSockets(int port) throws IOException {
        String suffix = ":" + HexFormat.of().withUpperCase().toHexDigits((short) port);
        try (Stream<String> lines = Stream.concat(tableLines("tcp"), tableLines("tcp6"))) {
            return lines.map(line -> List.of(line.strip().split("\\s+")))
                    .filter(fields -> fields.size() > INODE
                            && fields.get(LOCAL_ADDRESS).endsWith(suffix)
                            && fields.get(STATE).equals(LISTENING))
                    .map(fields -> "socket:[" + fields.get(INODE) + "]")
                    .collect(Collectors.toSet());
        }
    }

    private static Stream<String> tableLines(String table) throws IOException {
        Path file = Path.of("/proc/net", table);
        return Files.exists(file) ? Files.readAllLines(file).stream() : Stream.empty();
    }

    private static Optional<String> ownerOf(Set<String> sockets) throws IOException {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[1-9]*")) {
            for (Path process : processes) {
                if (holdsAny(process, sockets)) {
                    String name = Files.readString(process.resolve("comm")).strip();
                    return Optional.of("process " + process.getFileName() + " (" + name + ")");
                }
            }
        }
        return Optional.empty();
    }

    /** False for another user's process, whose descriptors are hidden, and for one that exits during the check. */
    private static boolean holdsAny(Path process, Set<String> sockets) {
        try (DirectoryStream<Path> handles = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path handle : handles) {
                if (isAny(handle, sockets)) {
                    return true;
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            return false;
        }
        return false;
    }

    private static boolean isAny(Path handle, Set<String> sockets) {
        try {
            return sockets.contains(Files.readSymbolicLink(handle).toString());
        } catch (IOException e) {
            // Closed a moment ago.
            return false;
        }
    }
}
