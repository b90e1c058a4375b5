package meridian.time.socket;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.time.PtpNetwork;
import meridian.time.ptp.Stamp;

/** PTP event socket with kernel timestamps. */
public final class KernelEventSocket implements EventSocket {
    /** The kernel reports a transmit timestamp within microseconds, and never for a dropped packet. */
    private static final int SENT_STAMP_MILLIS_MAX = 5;

    private static final int NAME_ADDRESS = 4;
    private static final int NAME_ADDRESS_BYTES = 4;

    private final Kernel kernel;
    private final int descriptor;
    private final StampClock clocks;
    private final Arena arena = Arena.ofShared();
    private final KernelMessage sending;
    private final KernelMessage receiving;
    private final MemorySegment destination;

    /** The last time that the queue was empty: every packet arrived after it. */
    private StampClock.Reading readWhenEmpty;

    private KernelEventSocket(Kernel kernel, int descriptor, PtpNetwork network, StampClock clocks) {
        this.kernel = kernel;
        this.descriptor = descriptor;
        this.clocks = clocks;
        this.sending = new KernelMessage(kernel, descriptor, arena);
        this.receiving = new KernelMessage(kernel, descriptor, arena);
        this.destination = KernelMessage.name(network.events(), arena);
        this.readWhenEmpty = clocks.read();
    }

    public static KernelEventSocket open(Kernel kernel, PtpNetwork network, StampClock clocks) throws IOException {
        int descriptor = KernelMessage.stampingSocket(kernel, Kernel.AF_INET);
        KernelEventSocket socket = new KernelEventSocket(kernel, descriptor, network, clocks);
        try {
            socket.join(network);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private void join(PtpNetwork network) throws IOException {
        kernel.set(descriptor, Kernel.SOL_SOCKET, Kernel.SO_REUSEADDR, 1);
        InetAddress anywhere = InetAddress.getByAddress(new byte[NAME_ADDRESS_BYTES]);
        kernel.bind(descriptor, KernelMessage.name(new InetSocketAddress(anywhere, network.eventPort()), arena));
        MemorySegment membership = membership(network);
        kernel.set(descriptor, Kernel.IPPROTO_IP, Kernel.IP_MULTICAST_IF, membership);
        kernel.set(descriptor, Kernel.IPPROTO_IP, Kernel.IP_MULTICAST_TTL, PtpNetwork.HOPS);
        kernel.set(descriptor, Kernel.IPPROTO_IP, Kernel.IP_MULTICAST_LOOP, 0);
        kernel.set(descriptor, Kernel.IPPROTO_IP, Kernel.IP_ADD_MEMBERSHIP, membership);
    }

    /** The kernel's struct ip_mreqn: the group, a local or wildcard address, and the interface index. */
    private MemorySegment membership(PtpNetwork network) {
        MemorySegment membership = arena.allocate(JAVA_INT, 3);
        membership.asSlice(0, NAME_ADDRESS_BYTES).copyFrom(destination.asSlice(NAME_ADDRESS, NAME_ADDRESS_BYTES));
        membership.setAtIndex(JAVA_INT, 2, network.card().getIndex());
        return membership;
    }

    @Override
    public Stamp send(byte[] packet, InetAddress to) throws IOException {
        forgetSentStamps();
        StampClock.Reading before = clocks.read();
        MemorySegment.copy(to.getAddress(), 0, destination, JAVA_BYTE, NAME_ADDRESS, NAME_ADDRESS_BYTES);
        kernel.send(descriptor, sending.put(packet), destination);
        OptionalLong stamp = sending.sentStamp();
        if (stamp.isEmpty()) {
            kernel.poll(descriptor, SENT_STAMP_MILLIS_MAX);
            stamp = sending.sentStamp();
        }
        StampClock.Reading after = clocks.read();
        return stamp.isPresent()
                        && after.isOfOneClock(before)
                        && isBetween(before, after.tickOf(stamp.getAsLong()), after)
                ? new Stamp(after.tickOf(stamp.getAsLong()), before.error() + after.error(), true)
                : new Stamp(before.tick() - before.error(), 0, false);
    }

    private static boolean isBetween(StampClock.Reading before, long tick, StampClock.Reading after) {
        long error = before.error() + after.error();
        return tick >= before.tick() - error && tick <= after.tick() + error;
    }

    /** Discards transmit timestamps that arrived after their timeout. */
    private void forgetSentStamps() throws IOException {
        while (sending.sentStamp().isPresent()) {
            // It is no longer needed.
        }
    }

    @Override
    public void await(Duration timeout) throws IOException {
        kernel.poll(descriptor, Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
    }

    @Override
    public Optional<Arrival> receive() throws IOException {
        forgetSentStamps();
        StampClock.Reading before = clocks.read();
        Optional<ByteBuffer> packet = receiving.receive();
        if (packet.isEmpty()) {
            readWhenEmpty = before;
            return Optional.empty();
        }
        return Optional.of(new Arrival(packet.get(), receiving.sender(), received(receiving.stamp())));
    }

    private Stamp received(OptionalLong stamp) {
        StampClock.Reading now = clocks.read();
        if (stamp.isPresent() && now.isOfOneClock(readWhenEmpty)) {
            long came = now.tickOf(stamp.getAsLong());
            if (isBetween(readWhenEmpty, came, now)) {
                return new Stamp(came, now.error(), true);
            }
        }
        return new Stamp(now.tick() + now.error(), 0, false);
    }

    @Override
    public void close() throws IOException {
        try {
            kernel.close(descriptor);
        } finally {
            arena.close();
        }
    }
}
