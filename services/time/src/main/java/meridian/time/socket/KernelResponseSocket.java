package meridian.time.socket;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** NTP server socket with kernel timestamps for requests, and for responses in interleaved mode. */
final class KernelResponseSocket implements ResponseSocket {
    /** How often to check whether the socket was closed. */
    private static final int POLL_MILLIS = 50;

    private static final int ANY6_BYTES = 16;

    private final Kernel kernel;
    private final int descriptor;
    private final StampClock clocks;
    private final Arena arena = Arena.ofShared();
    private final KernelMessage message;
    private final KernelMessage stamps;
    private volatile boolean closing;
    private StampClock.Reading readWhenEmpty;

    KernelResponseSocket(Kernel kernel, int descriptor, StampClock clocks) {
        this.kernel = kernel;
        this.descriptor = descriptor;
        this.clocks = clocks;
        this.message = new KernelMessage(kernel, descriptor, arena);
        this.stamps = new KernelMessage(kernel, descriptor, arena);
        this.readWhenEmpty = clocks.read();
    }

    static KernelResponseSocket open(Kernel kernel, InetSocketAddress listen, StampClock clocks) throws IOException {
        boolean six = listen.getAddress() instanceof Inet6Address
                || listen.getAddress().isAnyLocalAddress();
        KernelResponseSocket socket = new KernelResponseSocket(
                kernel, KernelMessage.stampingSocketOnRequest(kernel, six ? Kernel.AF_INET6 : Kernel.AF_INET), clocks);
        try {
            kernel.bind(socket.descriptor, KernelMessage.name(anywhere(listen), socket.arena));
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.free();
            throw e;
        }
    }

    /** The wildcard address covers both IPv4 and IPv6. */
    private static InetSocketAddress anywhere(InetSocketAddress listen) throws IOException {
        return listen.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(InetAddress.getByAddress(new byte[ANY6_BYTES]), listen.getPort())
                : listen;
    }

    @Override
    public @Nullable InetAddress receive(ByteBuffer packet) throws IOException {
        InetAddress from = message.receiveFrom(packet);
        if (from == null) {
            readWhenEmpty = clocks.read();
            passOverLateStamps();
            kernel.poll(descriptor, POLL_MILLIS);
            from = message.receiveFrom(packet);
        }
        if (closing) {
            free();
            throw new ClosedChannelException();
        }
        return from;
    }

    /** The kernel's stamp, unless the machine's clock was set since. */
    @Override
    public long came() {
        OptionalLong stamp = message.stamp();
        StampClock.Reading now = clocks.read();
        if (stamp.isEmpty() || !now.isOfOneClock(readWhenEmpty)) {
            return now.tick();
        }
        long came = now.tickOf(stamp.getAsLong()) + now.error();
        return Math.min(came, now.tick());
    }

    @Override
    public void send(ByteBuffer packet) throws IOException {
        message.reply(packet, false);
    }

    @Override
    public OptionalLong sendStamped(ByteBuffer packet) throws IOException {
        passOverLateStamps();
        StampClock.Reading before = clocks.read();
        message.reply(packet, true);
        OptionalLong stamp = stamps.sentStamp();
        StampClock.Reading after = clocks.read();
        if (stamp.isEmpty() || !after.isOfOneClock(before)) {
            return OptionalLong.empty();
        }
        long left = after.tickOf(stamp.getAsLong()) - after.error();
        return left > before.tick() - before.error() && left < after.tick()
                ? OptionalLong.of(left)
                : OptionalLong.empty();
    }

    /** Discards late transmit timestamps. While one is queued, waiting for a request returns at once. */
    private void passOverLateStamps() throws IOException {
        while (stamps.sentStamp().isPresent()) {
            // There are at most as many as responses were sent.
        }
    }

    /** The receiving thread frees its resources shortly afterwards. */
    @Override
    public void close() {
        closing = true;
    }

    private void free() throws IOException {
        try {
            kernel.close(descriptor);
        } finally {
            arena.close();
        }
    }
}
