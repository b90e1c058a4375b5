package meridian.time.ntp;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.server.Tasks;
import meridian.time.Source;
import meridian.time.TrueTime;
import meridian.time.socket.StampClock;
import org.jspecify.annotations.Nullable;

/** Polls one server on a platform thread, since native calls would pin a virtual thread's carrier. */
public final class Poller implements AutoCloseable {
    /** How often to check for a suspend or a clock step. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Random jitter as a fraction of the interval, so that clients do not poll in step. */
    private static final double JITTER = 1.0 / 16;

    private final Contact contact;
    private final Source source;
    private final TrueTime time;
    private final NtpClient client;
    private final PollInterval pace;
    private final Ticker ticker;
    private final Randomness randomness;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Duration poll;
    private Optional<NtpRequest.Earlier> earlier = Optional.empty();

    public Poller(
            Contact contact,
            Source source,
            TrueTime time,
            NtpClient client,
            PollInterval pace,
            Ticker ticker,
            Randomness randomness) {
        this.contact = contact;
        this.source = source;
        this.time = time;
        this.client = client;
        this.pace = pace;
        this.ticker = ticker;
        this.randomness = randomness;
        this.poll = pace.poll();
    }

    public void start() {
        Tasks.platformService("time-" + source.name(), this::run).start();
    }

    private void run() {
        try {
            do {
                StampClock.Reading epoch = time.epoch();
                request();
                rest(epoch);
            } while (!isClosed() && !pace.isOver());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void request() {
        try {
            Contact.Call call = contact.next();
            Reply reply = client.request(call.server(), call.proof(), earlier);
            earlier = NtpRequest.Earlier.of(call.server(), reply);
            received(call.server().getAddress(), reply);
            if (contact.received(reply, time.isOutvoted(source))) {
                time.forget(source);
                pace.reset();
            }
        } catch (IOException e) {
            received(null, new Reply.Unreachable(String.valueOf(e.getMessage())));
        }
    }

    private void received(@Nullable InetAddress from, Reply reply) {
        time.received(source, from, reply);
        pace.received(reply);
        poll = pace.poll();
    }

    private void rest(StampClock.Reading epoch) throws InterruptedException {
        long pause = pace.pause().toNanos();
        long until = ticker.nanos() + (long) (pause * (1 + JITTER * (2 * randomness.nextDouble() - 1)));
        for (long left = until - ticker.nanos(); left > 0; left = until - ticker.nanos()) {
            if (closed.await(Math.min(left, POLL_INTERVAL.toNanos()), TimeUnit.NANOSECONDS)) {
                return;
            }
            time.watch();
            if (!time.epoch().equals(epoch)) {
                pace.expedite();
                return;
            }
        }
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    public Duration poll() {
        return poll;
    }

    /** Stops polling, though it may still wait for a response. */
    @Override
    public void close() {
        closed.countDown();
    }
}
