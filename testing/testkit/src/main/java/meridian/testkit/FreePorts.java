package meridian.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Unused ports, for tests that must know them before they listen. They are below the ephemeral range, and no two tests get the
 * same, even in different processes: a process reserves a block of ports by listening on its first one until it exits.
 */
public final class FreePorts {
    private static final int FIRST = 13_000;
    private static final int BLOCK = 200;
    private static final int BLOCKS = 90;

    private static final Deque<ServerSocket> RESERVED = new ArrayDeque<>();

    /** Of the newest reserved block. */
    private static final AtomicInteger USED = new AtomicInteger(BLOCK);

    private FreePorts() {}

    /** Returns the first of so many consecutive ports. A later call may return lower ones. */
    public static synchronized int take(int count) {
        if (count < 1 || count >= BLOCK) {
            throw new IllegalArgumentException("Cannot take " + count + " ports; a block has " + (BLOCK - 1));
        }
        while (true) {
            if (USED.get() + count > BLOCK) {
                RESERVED.add(reserveBlock());
                USED.set(1);
            }
            int first = RESERVED.getLast().getLocalPort() + USED.getAndAdd(count);
            if (areFree(first, count)) {
                return first;
            }
        }
    }

    private static ServerSocket reserveBlock() {
        for (int block = 0; block < BLOCKS; block++) {
            try {
                return listen(FIRST + block * BLOCK);
            } catch (IOException _) {
                // This or another process has reserved it.
            }
        }
        throw new IllegalStateException("All " + BLOCKS + " blocks of test ports are reserved");
    }

    private static boolean areFree(int first, int count) {
        for (int port = first; port < first + count; port++) {
            // It does not listen: a child process that is starting just now would keep the port in use for a moment.
            try (Socket probe = new Socket()) {
                probe.setReuseAddress(true);
                probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (IOException _) {
                return false;
            }
        }
        return true;
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
