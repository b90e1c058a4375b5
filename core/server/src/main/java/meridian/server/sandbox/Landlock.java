package meridian.server.sandbox;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The access rights that a version of Landlock knows, as the kernel's bit masks.
 *
 * @param abi 0 if the kernel has no Landlock
 */
record Landlock(int abi) {
    static final long EXECUTE = 1;
    static final long WRITE_FILE = 1 << 1;
    static final long READ_FILE = 1 << 2;
    static final long READ_FOLDER = 1 << 3;
    private static final long MAKE_FOLDER = 1 << 7;
    private static final long MAKE_LINK = 1 << 12;
    static final long BIND = 1;
    static final long CONNECT = 1 << 1;

    private static final long REMOVE = 1 << 4 | 1 << 5;
    private static final long MAKE_FILE = 1 << 8;
    private static final long MAKE_SOCKET = 1 << 9;
    private static final long MAKE_FIFO = 1 << 10;
    private static final long MOVE = 1 << 13;
    private static final long TRUNCATE = 1 << 14;
    private static final long CONNECT_TO_SOCKET = 1 << 16;

    static final long READ = EXECUTE | READ_FILE | READ_FOLDER;
    static final long WRITE =
            READ | WRITE_FILE | REMOVE | MAKE_FOLDER | MAKE_FILE | MAKE_SOCKET | MOVE | TRUNCATE | CONNECT_TO_SOCKET;
    static final long WRITE_ANYTHING = WRITE | MAKE_LINK | MAKE_FIFO;

    /** A rule for a file may have only these rights. */
    static final long OF_FILES = EXECUTE | WRITE_FILE | READ_FILE | TRUNCATE | CONNECT_TO_SOCKET;

    private static final int FIRST_USABLE = 2;
    private static final int WITH_TRUNCATE = 3;
    private static final int WITH_PORTS = 4;
    private static final int WITH_SIGNALS = 6;
    private static final int WITH_SOCKETS = 9;

    static Landlock ofKernel() {
        return new Landlock(Math.max(0, Libc.call("syscall", Libc.LANDLOCK_CREATE_RULESET, 0, 0, 1)));
    }

    /** The first version refuses all moves between folders. */
    boolean isUsable() {
        return abi >= FIRST_USABLE;
    }

    /** Returns the rights on files that are denied unless a rule allows them. */
    long fileRights() {
        return (2 * MOVE - 1) | (abi >= WITH_TRUNCATE ? TRUNCATE : 0) | (abi >= WITH_SOCKETS ? CONNECT_TO_SOCKET : 0);
    }

    long portRights() {
        return abi >= WITH_PORTS ? BIND | CONNECT : 0;
    }

    /** Returns the flags that confine signals and abstract Unix sockets to the sandbox. */
    long scopes() {
        return abi >= WITH_SIGNALS ? 3 : 0;
    }

    /** Returns what this version does not restrict, and which Linux would. */
    List<String> gaps() {
        if (!isUsable()) {
            return List.of("any access: the kernel has no Landlock of Linux 5.19 or newer");
        }
        return Stream.of(
                        Map.entry(WITH_TRUNCATE, "truncating files (Linux 6.2)"),
                        Map.entry(WITH_PORTS, "TCP ports (Linux 6.7)"),
                        Map.entry(WITH_SIGNALS, "signals (Linux 6.12)"),
                        Map.entry(WITH_SOCKETS, "Unix sockets, such as those of databases (Landlock 9)"))
                .filter(gap -> abi < gap.getKey())
                .map(Map.Entry::getValue)
                .toList();
    }
}
