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
 * Whom to ask for the time, and whom to answer.
 *
 * @param servers the NTP servers to ask; without any, the machine's clock is all there is
 * @param sourcesMin how many servers have to agree before their time is taken; 0 for more than half of those named, so
 *     that fewer than half may lie
 * @param peersApartMax how far the clocks of the nodes' machines may be apart and both be called right, while no server
 *     tells the time
 * @param ptp the clocks of a network to listen to, or to tell the time
 * @param boundMax beyond this the time counts as not known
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
        int asked = asked(servers);
        checks.unless(
                asked <= SERVERS_MOST,
                "time.servers: " + asked + " servers are too many: name at most " + SERVERS_MOST);
        checks.unless(
                servers.isEmpty() || sourcesMin <= asked,
                "time.sources-min: " + sourcesMin + " servers cannot agree where time.servers names " + asked);
        checks.unless(
                !servers.isEmpty() || ptp.isPresent() || serving.listen().isEmpty(),
                "time.listen: without time.servers or time.ptp-interface there is no time to tell: name servers, or do"
                        + " not listen");
        checks.unless(
                !servers.isEmpty()
                        || ptp.filter(port -> port.settings().transmits()).isEmpty(),
                "time.ptp-transmit: without time.servers there is no time to tell: name servers, or only receive");
        checks.unless(
                !boundMax.isNegative() && !boundMax.isZero(),
                "time.bound-max: " + boundMax.toMillis() + " ms leaves no time that could be known: raise it");
        checks.unless(
                peersApartMax.toMillis() > 0,
                "time.peers-apart-max: " + peersApartMax.toMillis() + " ms apart is no two clocks: raise it");
        checks.done();
    }

    /** The section {@code time}, but for files with secrets. */
    static TimeConfig read(Fields fields) {
        List<Server> servers = fields.values(
                "servers",
                SERVER,
                "",
                "NTP servers to take the time from, on port 123 unless said otherwise. Name one, or three and more: then one"
                        + " that is wrong is outvoted. With `nts` behind it, a server has to prove its answers by NTS, and"
                        + " the port is that of its keys, 4460 unless said otherwise; with `key` and a number, by a shared"
                        + " secret. With `pool` and a number, the name stands for many servers, of which so many are asked,"
                        + " 4 unless said otherwise. Empty: nobody knows how wrong the clocks are.");
        return new TimeConfig(
                servers,
                fields.value(
                        "sources-min",
                        Kinds.COUNT_OR_NONE,
                        "0",
                        "How many servers have to agree on the time before it is believed. 0: more than half of those named. Less"
                                + " than that lets a minority of wrong servers be believed while the others do not answer."),
                new Polling(
                        fields.value(
                                "poll-min",
                                Kinds.PERIOD,
                                "64s",
                                "How often a server is asked, once it has been asked a few times in a row. Servers of others should not be"
                                        + " asked more often than that."),
                        fields.value(
                                "poll-max",
                                Kinds.PERIOD,
                                "256s",
                                "How often a server is asked that has answered well for a while."),
                        fields.value("patience", Kinds.PERIOD, "1s", "How long a server may take to answer.")),
                readPtp(fields),
                fields.value(
                        "bound-max",
                        Kinds.PERIOD,
                        "1s",
                        "When the time may be wrong by more than this it counts as not known, and the node does not pass it on."),
                fields.value(
                        "peers-apart-max",
                        Kinds.PERIOD,
                        "500ms",
                        "While no server tells the time, nodes compare the clocks of their machines. One that is farther than this from"
                                + " those of most is not followed by its node; the same on all nodes."),
                new Serving(
                        fields.value(
                                "listen",
                                Kinds.ADDRESS.orNothing(),
                                "",
                                "Where others may ask this node for the time, by NTP over UDP. NTP knows no TLS and no login, so `time.allowed`"
                                        + " says who is answered. Port 123 needs root or CAP_NET_BIND_SERVICE."),
                        fields.values(
                                "allowed",
                                Kinds.NETWORK,
                                "127.0.0.0/8, ::1/128",
                                "Whose questions for the time are answered; those of others are passed over in silence."),
                        fields.value(
                                "answers-per-second",
                                Kinds.COUNT,
                                "100",
                                "How many answers one client gets. Beyond it, it is told once a second to ask less often.")));
    }

    private static Optional<Ptp> readPtp(Fields fields) {
        Optional<String> card = fields.value(
                "ptp-interface",
                Kinds.NAME.orNothing(),
                "",
                "The network interface, such as eth0, on which to talk PTP. Ports 319 and 320 need root or"
                        + " CAP_NET_BIND_SERVICE. Empty: no PTP.");
        PtpSettings settings = new PtpSettings(
                fields.value("ptp-domain", BYTE, "0", "The PTP domain: clocks of others are passed over."),
                fields.value(
                        "ptp-transmit",
                        Kinds.YES_OR_NO,
                        "false",
                        "Whether the node may tell others the time over PTP, when `time.servers` say what time it is and no better clock"
                                + " announces itself."),
                fields.value(
                        "ptp-priority1",
                        BYTE,
                        "128",
                        "The lower, the rather is this node's clock followed, whatever clocks say about themselves."),
                fields.value(
                        "ptp-priority2",
                        BYTE,
                        "128",
                        "The lower, the rather is this node's clock followed among those that say the same about themselves."),
                fields.value(
                        "ptp-utc-offset",
                        Kinds.COUNT_OR_NONE,
                        "37",
                        "By how many seconds atomic time is ahead of UTC: what a transmitting node tells, and what counts where a"
                                + " PTP clock does not know. 37 since 2017."),
                fields.values(
                        "ptp-masters",
                        ADDRESS4,
                        "",
                        "PTP clocks to ask one by one (unicast negotiation), where what is sent to all does not get through."),
                fields.values(
                        "ptp-allowed",
                        Kinds.NETWORK,
                        "",
                        "Which PTP clocks may ask this node for its time one by one. For up to five minutes it sends to whoever asks, so"
                                + " name nobody whose address others can use. Empty: none."));
        Optional<Duration> accuracy = fields.value(
                "ptp-accuracy",
                Kinds.DURATION.orNothing(),
                "",
                "How wrong a PTP clock is taken to be that does not say so itself, which many do not. Empty: such a clock is"
                        + " not believed.");
        return card.map(name -> new Ptp(name, settings, accuracy));
    }

    /**
     * A server to ask.
     *
     * @param address where it answers, or with NTS where it gives keys
     * @param key the number of the key that it shares with us
     * @param nts does it prove its answers by NTS?
     * @param pool how many of a pool to ask, if the name stands for many servers
     */
    public record Server(Address address, Optional<Integer> key, boolean nts, OptionalInt pool) {
        private static final int POOL_USUAL = 4;
        private static final Pattern WRITTEN =
                Pattern.compile("(\\S+)(?:\\s+key\\s+([0-9]{1,10})|\\s+(nts)|\\s+(pool)(?:\\s+([1-9][0-9]?))?)?");

        public static Server of(Address address) {
            return new Server(address, Optional.empty(), false, OptionalInt.empty());
        }

        /** How many servers are asked that go by this name. */
        public int asked() {
            return pool.orElse(1);
        }

        /**
         * Reads a host, with a port if it is another than usual, and with {@code key 7}, {@code nts} or {@code pool 4} if
         * that is so.
         */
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

    private static int asked(List<Server> servers) {
        return servers.stream().mapToInt(Server::asked).sum();
    }

    /** How many servers have to agree. */
    int quorum() {
        return sourcesMin == 0 ? asked(servers) / 2 + 1 : sourcesMin;
    }

    /** Asks nobody and answers nobody. */
    public static TimeConfig off() {
        return asking(List.of(), new Polling(Duration.ofSeconds(64), Duration.ofSeconds(256), Duration.ofSeconds(1)));
    }

    /** Asks servers, and answers nobody. */
    public static TimeConfig asking(List<Server> servers, Polling polling) {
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
     * How often to ask.
     *
     * @param min the pause between two questions to a server, at first
     * @param max the pause once the server has answered well for a while
     * @param timeout how long to wait for an answer
     */
    public record Polling(Duration min, Duration max, Duration timeout) {
        public Polling {
            Checks checks = new Checks();
            checks.unless(
                    min.compareTo(POLL_LEAST) >= 0,
                    "time.poll-min: " + min.toMillis() + " ms is more often than a server should be asked: use 1s or"
                            + " more, and 64s or more for a server that is not yours");
            checks.unless(
                    max.compareTo(POLL_MOST) <= 0,
                    "time.poll-max: " + max.toSeconds() + " s is longer than NTP knows: use 36h or less");
            checks.unless(
                    min.compareTo(max) <= 0,
                    "time.poll-min: " + min.toSeconds() + " s exceeds time.poll-max of " + max.toSeconds()
                            + " s: lower the first or raise the second");
            checks.unless(
                    timeout.toMillis() > 0 && timeout.compareTo(min) <= 0,
                    "time.patience: " + timeout.toMillis() + " ms is not between 1 ms and time.poll-min of "
                            + min.toMillis() + " ms");
            checks.done();
        }
    }

    /**
     * What to do over PTP.
     *
     * @param card the network interface behind which the clocks are
     * @param accuracy how wrong a clock is taken to be that does not say so itself
     */
    public record Ptp(String card, PtpSettings settings, Optional<Duration> accuracy) {}

    /**
     * Whom to answer.
     *
     * @param listen where to answer; nowhere when empty
     * @param allowed whose questions are answered
     * @param answersPerSecond how many answers one client gets
     */
    public record Serving(Optional<Address> listen, List<Network> allowed, int answersPerSecond) {
        public Serving {
            allowed = List.copyOf(allowed);
        }
    }
}
