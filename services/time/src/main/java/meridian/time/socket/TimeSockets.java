package meridian.time.socket;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import meridian.base.Clock;
import meridian.base.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Socket factory: with kernel timestamping where available, plain otherwise. */
public final class TimeSockets implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TimeSockets.class);

    private final StampClock clocks;
    private final Optional<Stamping> stamping;

    public TimeSockets(Optional<Kernel> kernel, Clock machine, Ticker ticker) {
        this.clocks = new StampClock(machine, ticker);
        this.stamping = kernel.flatMap(Stamping::begin);
    }

    public TimeSocket open(InetSocketAddress server) throws IOException {
        return stamping.isPresent()
                ? KernelSocket.open(stamping.get().kernel(), server, clocks)
                : new PlainSocket(server, clocks.ticker());
    }

    /** A server socket. */
    public ResponseSocket responding(InetSocketAddress listen) throws IOException {
        if (stamping.isPresent()) {
            try {
                return KernelResponseSocket.open(stamping.get().kernel(), listen, clocks);
            } catch (IOException e) {
                // A plain socket gives a better error if the cause is not timestamping.
                log.debug("Failed to open a timestamping socket for {}", listen, e);
            }
        }
        return new PlainResponseSocket(listen, clocks.ticker());
    }

    /** The kernel, if it stamps packets. */
    public Optional<Kernel> kernel() {
        return stamping.map(Stamping::kernel);
    }

    @Override
    public void close() {
        stamping.ifPresent(Stamping::end);
    }

    /**
     * The kernel enables receive timestamps shortly after the first socket requests them, and disables them with the
     * last. This socket keeps them enabled between requests.
     */
    private record Stamping(Kernel kernel, int descriptor) {

        /** A sandbox may forbid it. */
        static Optional<Stamping> begin(Kernel kernel) {
            try {
                return Optional.of(new Stamping(kernel, KernelMessage.stampingSocket(kernel, Kernel.AF_INET)));
            } catch (IOException e) {
                log.info("Kernel timestamping is unavailable, so the time is less accurate: {}", e.getMessage());
                return Optional.empty();
            }
        }

        void end() {
            try {
                kernel.close(descriptor);
            } catch (IOException e) {
                log.debug("A socket did not close cleanly", e);
            }
        }
    }
}
