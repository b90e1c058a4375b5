package meridian.time.ntp;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.time.Exchange;
import meridian.time.Selection;
import meridian.time.SourceMemory;
import meridian.time.TimeInterval;
import meridian.time.socket.Kernel;
import meridian.time.socket.StampClock;
import meridian.time.socket.TimeSockets;
import org.jspecify.annotations.Nullable;

/** One-off query of NTP servers, with a few samples each. */
public final class NtpQuery implements AutoCloseable {
    /** The minimum interval between requests to a server. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final StampClock clocks;
    private final TimeSockets sockets;
    private final NtpClient client;

    public NtpQuery(Clock machine, Ticker ticker, Randomness randomness, Duration timeout) {
        this.clocks = new StampClock(machine, ticker);
        this.sockets = new TimeSockets(Kernel.load(), machine, ticker);
        this.client = new NtpClient(sockets, ticker, randomness, timeout);
    }

    /** Samples every server this many times, and gives up on one that does not respond. */
    public Report request(List<Address> servers, int samples) throws InterruptedException {
        List<PendingRequest> requested =
                servers.stream().map(PendingRequest::new).toList();
        for (int i = 0; i < samples; i++) {
            if (i > 0) {
                Thread.sleep(PAUSE);
            }
            requested.stream().filter(PendingRequest::isWorthwhile).forEach(PendingRequest::request);
        }
        StampClock.Reading reading = clocks.read();
        return new Report(requested.stream().map(one -> one.result(reading)).toList(), verdict(requested, reading));
    }

    /** The combined result: the interval on which a majority of the responding servers agrees. */
    private static Optional<Verdict> verdict(List<PendingRequest> requested, StampClock.Reading reading) {
        List<TimeInterval> spans =
                requested.stream().flatMap(one -> one.span(reading).stream()).toList();
        return Selection.agreed(spans, 1).map(truth -> {
            int agreeing = (int)
                    spans.stream().filter(span -> span.meet(truth).isPresent()).count();
            return new Verdict(offset(truth, reading), bound(truth), agreeing, requested.size());
        });
    }

    private static Duration offset(TimeInterval truth, StampClock.Reading reading) {
        return Duration.ofNanos(truth.middle() - reading.wall());
    }

    private static Duration bound(TimeInterval truth) {
        return Duration.ofNanos(truth.width() / 2 + 1);
    }

    @Override
    public void close() {
        sockets.close();
    }

    /** @param verdict empty if no majority of the responding servers agrees */
    public record Report(List<Result> results, Optional<Verdict> verdict) {}

    /**
     * The result of one server.
     *
     * @param offset the true time minus the machine's; empty without a usable response, and then there is an error
     * @param bound the offset's error bound
     */
    public record Result(
            Address server,
            Optional<Duration> offset,
            Optional<Duration> bound,
            Optional<Duration> delay,
            int stratum,
            String reference,
            String leap,
            int responses,
            boolean kernelStamps,
            String failure) {}

    /** The combined result. */
    public record Verdict(Duration offset, Duration bound, int agreeing, int requested) {}

    private final class PendingRequest {
        private final Address server;
        private final SourceMemory memory = new SourceMemory();
        private int responses;
        private @Nullable String failure;
        private boolean kernelStamps;

        PendingRequest(Address server) {
            this.server = server;
        }

        boolean isWorthwhile() {
            return failure == null;
        }

        void request() {
            Reply reply = client.request(new InetSocketAddress(server.host(), server.port()));
            if (reply instanceof Reply.Response response) {
                memory.add(response.exchange());
                kernelStamps = response.kernelStamps();
                responses++;
            } else {
                failure = reply.errorMessage();
            }
        }

        Optional<TimeInterval> span(StampClock.Reading reading) {
            return memory.span().map(span -> span.at(reading.tick()).widened(reading.error()));
        }

        Result result(StampClock.Reading reading) {
            Optional<TimeInterval> span = span(reading);
            Optional<Exchange.Upstream> upstream = memory.latest().map(Exchange::upstream);
            return new Result(
                    server,
                    span.map(truth -> offset(truth, reading)),
                    span.map(NtpQuery::bound),
                    memory.leastDelay().map(Duration::ofNanos),
                    upstream.map(Exchange.Upstream::stratum).orElse(0),
                    upstream.map(Exchange.Upstream::referenceText).orElse(""),
                    upstream.map(known -> known.leap().text()).orElse(""),
                    responses,
                    kernelStamps,
                    failure == null ? "" : failure);
        }
    }
}
