package meridian.time;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Address;
import meridian.base.Network;
import meridian.server.config.Checks;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.time.ptp.PtpSettings;

/**
 * Time sources and serving.
 *
 * @param servers the NTP servers; without any, only the machine's clock is used
 * @param sourcesMin how many servers must agree; 0 for a majority of those configured, which tolerates a minority of
 *     falsetickers
 * @param peersApartMax the maximum difference between two machine clocks that both count as correct, while no server
 *     provides the time
 * @param ptp PTP receiving and transmitting
 * @param boundMax above this error bound the time counts as unknown
 */
public record TimeConfig(
        List<Server> servers,
        int sourcesMin,
        Polling polling,
        Optional<Ptp> ptp,
        Duration boundMax,
        Duration peersApartMax,
        Serving serving) {
    /** The port of NTP. */
    public static final int NTP_PORT = 123;

    private static final int NTS_PORT = 4460;

    private static final Kind<Server> SERVER = Kind.of(
            "a host such as 10.0.0.1, time.example.org:123, 10.0.0.2 key 7 or pool.ntp.org pool 4",
            "10.0.0.1",
            Server::parse);
    private static final Kind<InetAddress> ADDRESS4 =
            Kind.of("an IPv4 address such as 10.0.0.1", "10.0.0.1", Inet4Address::ofLiteral);
    private static final Kind<Integer> BYTE = Kinds.number("a whole number from 0 to 255", 0, 255);

    private static final Duration POLL_LEAST = Duration.ofSeconds(1);
    private static final Duration POLL_MOST = Duration.ofHours(36);
    private static final int SERVERS_MOST = 32;

    public TimeConfig {
        servers = List.copyOf(servers);
        Checks checks = new Checks();
        int requested = requested(servers);
        checks.unless(
                requested <= SERVERS_MOST,
                "time.servers: " + requested + " servers are too many: name at most " + SERVERS_MOST);
        checks.unless(
                servers.isEmpty() || sourcesMin <= requested,
                "time.sources-min: " + sourcesMin + " servers cannot agree where time.servers names " + requested);
        checks.unless(
                !servers.isEmpty() || ptp.isPresent() || serving.listen().isEmpty(),
                "time.listen: without time.servers or time.ptp-interface there is no time to serve: name servers, or do not listen");
        checks.unless(
                !servers.isEmpty()
                        || ptp.filter(port -> port.settings().transmits()).isEmpty(),
                "time.ptp-transmit: without time.servers there is no time to transmit: name servers, or only receive");
        checks.unless(
                !boundMax.isNegative() && !boundMax.isZero(),
                "time.bound-max: " + boundMax.toMillis() + " ms leaves no time that could be known: raise it");
        checks.unless(
                peersApartMax.toMillis() > 0,
                "time.peers-apart-max: " + peersApartMax.toMillis() + " ms apart is no two clocks: raise it");
        checks.done();
    }

    /** The section {@code time}, except for the key files. */
    static TimeConfig read(Fields fields) {
        List<Server> servers = fields.values(
                "servers",
                SERVER,
                "",
                "NTP servers, on port 123 by default. Name one, or at least three, so that a falseticker is outvoted. With the suffix `nts`, a server is authenticated by NTS, and the port is that of NTS-KE, 4460 by default; with `key` and a number, by a symmetric key. With `pool` and a number, the name is a pool, of which that many servers are used, 4 by default. Empty: the clock error is unknown.");
        return new TimeConfig(
                servers,
                fields.value(
                        "sources-min",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "How many servers must agree on the time. 0: a majority of those configured. A lower value lets a minority of wrong servers win while the others do not respond."),
                new Polling(
                        fields.value(
                                "poll-min",
                                Kinds.PERIOD,
                                "64s",
                                "The minimum polling interval, after the initial burst. Third-party servers should not be polled more often than that."),
                        fields.value(
                                "poll-max",
                                Kinds.PERIOD,
                                "256s",
                                "The maximum polling interval, used once a server has been stable for a while."),
                        fields.value("timeout", Kinds.PERIOD, "1s", "Timeout for a server's response.")),
                readPtp(fields),
                fields.value(
                        "bound-max",
                        Kinds.PERIOD,
                        "1s",
                        "Above this error bound the time counts as unknown, and the node does not serve it."),
                fields.value(
                        "peers-apart-max",
                        Kinds.PERIOD,
                        "500ms",
                        "While no server provides the time, nodes compare their machines' clocks. A node does not follow its machine's clock if that is further than this from the majority. The same on all nodes."),
                new Serving(
                        fields.value(
                                "listen",
                                Kinds.ADDRESS.orNothing(),
                                "",
                                "Where this node serves NTP over UDP. NTP has no TLS or login, so `time.allowed` controls access. Port 123 needs root or CAP_NET_BIND_SERVICE."),
                        fields.values(
                                "allowed",
                                Kinds.NETWORK,
                                "127.0.0.0/8, ::1/128",
                                "Clients that may query the time; other requests are dropped silently."),
                        fields.value(
                                "answers-per-second",
                                Kinds.COUNT,
                                "100",
                                "The response rate limit per client. Beyond it, the client gets one RATE kiss-o'-death per second.")));
    }

    private static Optional<Ptp> readPtp(Fields fields) {
        Optional<String> card = fields.value(
                "ptp-interface",
                Kinds.NAME.orNothing(),
                "",
                "The network interface for PTP, such as eth0. Ports 319 and 320 need root or CAP_NET_BIND_SERVICE. Empty: no PTP.");
        PtpSettings settings = new PtpSettings(
                fields.value("ptp-domain", BYTE, "0", "The PTP domain; clocks of other domains are ignored."),
                fields.value(
                        "ptp-transmit",
                        Kinds.YES_OR_NO,
                        "false",
                        "Whether the node may become PTP master, when it is synchronised to `time.servers` and no better clock is announced."),
                fields.value(
                        "ptp-priority1",
                        BYTE,
                        "128",
                        "PTP priority1: a lower value wins, regardless of clock quality."),
                fields.value(
                        "ptp-priority2",
                        BYTE,
                        "128",
                        "PTP priority2: a lower value wins among clocks of equal quality."),
                fields.value(
                        "ptp-utc-offset",
                        Kinds.COUNT_OR_NONE,
                        "37",
                        "The TAI-UTC offset in seconds: announced by a transmitting node, and used if a PTP clock does not know it. 37 since 2017."),
                fields.values(
                        "ptp-masters",
                        ADDRESS4,
                        "",
                        "PTP masters for unicast negotiation, where multicast is unavailable."),
                fields.values(
                        "ptp-allowed",
                        Kinds.NETWORK,
                        "",
                        "PTP clocks that may request unicast transmission from this node. It sends to a requester for up to five minutes, so list no address that can be spoofed. Empty: none."));
        Optional<Duration> accuracy = fields.value(
                "ptp-accuracy",
                Kinds.DURATION.orNothing(),
                "",
                "The accuracy assumed for a PTP clock that does not announce its own, as many do not. Empty: such a clock is not used.");
        return card.map(name -> new Ptp(name, settings, accuracy));
    }

    /**
     * A configured server.
     *
     * @param address its NTP address, or with NTS its NTS-KE address
     * @param key the id of its symmetric key
     * @param nts whether it is authenticated by NTS
     * @param pool how many servers to use, if the name is a pool
     */
    public record Server(Address address, Optional<Integer> key, boolean nts, OptionalInt pool) {
        private static final int POOL_USUAL = 4;
        private static final Pattern WRITTEN =
                Pattern.compile("(\\S+)(?:\\s+key\\s+([0-9]{1,10})|\\s+(nts)|\\s+(pool)(?:\\s+([1-9][0-9]?))?)?");

        public static Server of(Address address) {
            return new Server(address, Optional.empty(), false, OptionalInt.empty());
        }

        /** How many servers are polled under this name. */
        public int requested() {
            return pool.orElse(1);
        }

        /** Parses a host with an optional port, and an optional {@code key 7}, {@code nts} or {@code pool 4}. */
        public static Server parse(String text) {
            Matcher written = WRITTEN.matcher(text);
            if (!written.matches()) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not HOST, HOST:PORT, HOST key NUMBER, HOST nts or HOST pool NUMBER");
            }
            boolean nts = written.group(3) != null;
            OptionalInt pool = written.group(4) == null
                    ? OptionalInt.empty()
                    : OptionalInt.of(written.group(5) == null ? POOL_USUAL : Integer.parseInt(written.group(5)));
            return new Server(
                    Address.parse(written.group(1), nts ? NTS_PORT : NTP_PORT),
                    Optional.ofNullable(written.group(2)).map(Integer::parseUnsignedInt),
                    nts,
                    pool);
        }
    }

    private static int requested(List<Server> servers) {
        return servers.stream().mapToInt(Server::requested).sum();
    }

    /** How many servers have to agree. */
    int quorum() {
        return sourcesMin == 0 ? requested(servers) / 2 + 1 : sourcesMin;
    }

    /** Neither client nor server. */
    public static TimeConfig off() {
        return requesting(
                List.of(), new Polling(Duration.ofSeconds(64), Duration.ofSeconds(256), Duration.ofSeconds(1)));
    }

    /** Client only. */
    public static TimeConfig requesting(List<Server> servers, Polling polling) {
        return new TimeConfig(
                servers,
                0,
                polling,
                Optional.empty(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                new Serving(Optional.empty(), List.of(), 1));
    }

    /**
     * Polling settings.
     *
     * @param min the initial polling interval
     * @param max the interval once the server has been stable for a while
     * @param timeout for a response
     */
    public record Polling(Duration min, Duration max, Duration timeout) {
        public Polling {
            Checks checks = new Checks();
            checks.unless(
                    min.compareTo(POLL_LEAST) >= 0,
                    "time.poll-min: " + min.toMillis()
                            + " ms is too short a polling interval: use 1s or more, and 64s or more for a server that is not yours");
            checks.unless(
                    max.compareTo(POLL_MOST) <= 0,
                    "time.poll-max: " + max.toSeconds() + " s is longer than NTP supports: use 36h or less");
            checks.unless(
                    min.compareTo(max) <= 0,
                    "time.poll-min: " + min.toSeconds() + " s exceeds time.poll-max of " + max.toSeconds()
                            + " s: lower the first or raise the second");
            checks.unless(
                    timeout.toMillis() > 0 && timeout.compareTo(min) <= 0,
                    "time.timeout: " + timeout.toMillis() + " ms is not between 1 ms and time.poll-min of "
                            + min.toMillis() + " ms");
            checks.done();
        }
    }

    /**
     * PTP settings.
     *
     * @param card the network interface
     * @param accuracy assumed for a clock that does not announce its own
     */
    public record Ptp(String card, PtpSettings settings, Optional<Duration> accuracy) {}

    /**
     * NTP server settings.
     *
     * @param listen the listen address; disabled if empty
     * @param allowed the clients that are served
     * @param responsesPerSecond the rate limit per client
     */
    public record Serving(Optional<Address> listen, List<Network> allowed, int responsesPerSecond) {
        public Serving {
            allowed = List.copyOf(allowed);
        }
    }
}
