package meridian.time;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.Clock;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.base.Timestamp;
import meridian.time.ntp.Contact;
import meridian.time.ntp.Contacts;
import meridian.time.ntp.NtpClient;
import meridian.time.ntp.NtpResponder;
import meridian.time.ntp.NtpServer;
import meridian.time.ntp.PollInterval;
import meridian.time.ntp.Poller;
import meridian.time.nts.Secrets;
import meridian.time.socket.Kernel;
import meridian.time.socket.StampClock;
import meridian.time.socket.TimeSockets;

/** The module's entry point: polls the configured servers, serves clients, and provides the node's time. */
public final class Timekeeper implements AutoCloseable {
    /** How often to check for synchronisation while the time is unknown. */
    private static final Duration POLL_FOR_TIME = Duration.ofMillis(50);

    private final TrueTime time;
    private final Ticker ticker;
    private final Clock clock;
    private final TimeSockets sockets;
    private final List<Poller> pollers;
    private final Optional<PtpLink> ptp;
    private final Optional<NtpServer> server;
    private final TimeHistory history;

    private Timekeeper(
            TrueTime time,
            Ticker ticker,
            Clock clock,
            TimeSockets sockets,
            List<Poller> pollers,
            Optional<PtpLink> ptp,
            Optional<NtpServer> server,
            TimeHistory history) {
        this.time = time;
        this.ticker = ticker;
        this.clock = clock;
        this.sockets = sockets;
        this.pollers = pollers;
        this.ptp = ptp;
        this.server = server;
        this.history = history;
    }

    /**
     * @param secrets for authenticating packets
     * @throws UncheckedIOException if it cannot listen
     * @throws IllegalArgumentException if a server's key is missing
     */
    public static Timekeeper open(
            TimeConfig config, Secrets secrets, Clock machine, Ticker ticker, Randomness randomness) {
        Contacts contacts = new Contacts(secrets, ticker, randomness);
        List<Contact> servers = config.servers().stream().flatMap(contacts::to).toList();
        boolean asks = !config.servers().isEmpty() || config.ptp().isPresent();
        Optional<Kernel> kernel = asks ? Kernel.load() : Optional.empty();
        TrueTime time = new TrueTime(config, Steering.of(kernel), machine, ticker);
        TimeSockets sockets = new TimeSockets(kernel, machine, ticker);
        Optional<NtpServer> server =
                serve(config.serving(), sockets, new NtpResponder(time, ticker, config.serving(), secrets.keys()));
        NtpClient client =
                new NtpClient(sockets, ticker, randomness, config.polling().timeout());
        List<Poller> pollers = pollers(config, servers, time, client, ticker, randomness);
        StampClock clocks = new StampClock(machine, ticker);
        Optional<PtpLink> ptp =
                config.ptp().map(port -> PtpLink.open(port, sockets.kernel(), time, clocks, randomness));
        TimeHistory history = new TimeHistory(time, clocks);
        pollers.forEach(Poller::start);
        history.start();
        return new Timekeeper(time, ticker, new Disciplined(time), sockets, pollers, ptp, server, history);
    }

    private static Optional<NtpServer> serve(TimeConfig.Serving serving, TimeSockets sockets, NtpResponder answerer) {
        return serving.listen().map(listen -> {
            try {
                return NtpServer.open(listen, sockets, answerer);
            } catch (IOException e) {
                sockets.close();
                throw new UncheckedIOException(
                        "time.listen: cannot serve NTP on " + listen + ": " + e.getMessage()
                                + ". Choose another address, or stop the process that listens there.",
                        e);
            }
        });
    }

    private static List<Poller> pollers(
            TimeConfig config,
            List<Contact> servers,
            TrueTime time,
            NtpClient client,
            Ticker ticker,
            Randomness randomness) {
        List<Poller> pollers = new ArrayList<>(servers.size());
        for (int i = 0; i < servers.size(); i++) {
            PollInterval pace = new PollInterval(config.polling());
            Source source = time.servers().get(i);
            pollers.add(new Poller(servers.get(i), source, time, client, pace, ticker, randomness));
        }
        return pollers;
    }

    /**
     * Returns the source of the node's timestamps: the machine's time until a server or a majority of nodes provides a
     * better one, and monotonic from then on.
     */
    public Clock clock() {
        return clock;
    }

    /** Returns the current time with its error bounds. */
    public Now now() {
        return time.now();
    }

    /** Sets the other nodes, whose clocks count while no server provides the time. */
    public void met(Set<NodeId> peers) {
        time.met(peers);
    }

    /** Records a sample of another node's machine clock. */
    public void received(PeerClock clock) {
        time.received(clock);
    }

    public TimeStatus status() {
        Stream<Duration> ofServers = pollers.stream().map(Poller::poll);
        Stream<Duration> ofPtp = ptp.stream().map(link -> PtpLink.MEASURES_EVERY);
        return time.status(
                Stream.concat(ofServers, ofPtp).toList(), ptp.map(PtpLink::status), server.map(NtpServer::counts));
    }

    /** Returns the last day's history, oldest first. */
    public List<TimePoint> history() {
        return history.points();
    }

    /**
     * Commit wait: blocks until the true time is certainly past a timestamp. If a caller does so before publishing a
     * result, anything that starts afterwards on any synchronised node gets a later timestamp.
     *
     * @return false on timeout, or if the time is unknown
     */
    public boolean awaitPast(Timestamp timestamp, Duration timeout) throws InterruptedException {
        long wanted = TimeUnit.MILLISECONDS.toNanos(timestamp.unixMillis() + 1);
        long deadline = ticker.nanos() + timeout.toNanos();
        Now now = time.now();
        while (now.earliest() < wanted) {
            long left = deadline - ticker.nanos();
            if (left <= 0) {
                return false;
            }
            long missing = now.isBounded() ? wanted - now.earliest() : POLL_FOR_TIME.toNanos();
            TimeUnit.NANOSECONDS.sleep(Math.min(left, Math.min(missing, POLL_FOR_TIME.toNanos())));
            now = time.now();
        }
        return true;
    }

    @Override
    public void close() {
        history.close();
        pollers.forEach(Poller::close);
        ptp.ifPresent(PtpLink::close);
        server.ifPresent(NtpServer::close);
        sockets.close();
    }

    private record Disciplined(TrueTime time) implements Clock {
        @Override
        public long unixMillis() {
            return TimeUnit.NANOSECONDS.toMillis(unixNanos());
        }

        @Override
        public long unixNanos() {
            return time.unixNanos();
        }
    }
}
