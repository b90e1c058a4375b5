package meridian.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import meridian.base.Clock;
import meridian.testkit.SeededRandomness;
import meridian.time.ntp.Reply;
import meridian.time.ptp.PortIdentity;
import meridian.time.ptp.PtpPort;
import meridian.time.ptp.PtpSettings;
import meridian.time.ptp.PtpTransport;
import meridian.time.ptp.Stamp;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

/** Processing of PTP time, tested with the bytes that a master sends. */
class PtpSourceTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;
    private static final int ACCURACY_AT = 49;
    private static final int WITHIN_A_MICROSECOND = 0x23;
    private static final int UNKNOWN = 0xfe;
    private static final PtpSettings SETTINGS = new PtpSettings(0, false, 128, 128, 37);

    private final Machine machine = new Machine();
    private Optional<Duration> accuracy = Optional.empty();
    private TrueTime time = time(0);
    private PtpPort port = port();

    @Test
    void the_bound_is_the_masters_accuracy_plus_the_delay() {
        report(WITHIN_A_MICROSECOND, 5 * SECOND);
        Now now = time.now();
        assertThat(now.state()).isEqualTo(Now.State.SYNCHRONISED);
        long truth = World.BEGIN + machine.tick + 5 * SECOND;
        assertThat(now.earliest()).isBetween(truth - 60_000, truth);
        assertThat(now.latest()).isBetween(truth, truth + 60_000);
        TimeStatus.SourceStatus status = status().sources().getFirst();
        assertThat(status.server()).isEqualTo("ptp eth0");
        assertThat(status.mark()).isEqualTo(TimeStatus.Mark.CHOSEN);
        assertThat(status().reason()).isEqualTo("1 of 1 responding sources");
    }

    @Test
    void a_master_without_an_announced_accuracy_is_not_used() {
        report(UNKNOWN, 5 * SECOND);
        assertThat(time.now().isBounded()).isFalse();
        assertThat(status().sources().getFirst().error()).contains("time.ptp-accuracy");
    }

    @Test
    void a_configured_accuracy_makes_such_a_master_usable() {
        accuracy = Optional.of(Duration.ofMillis(1));
        time = time(0);
        port = port();
        report(UNKNOWN, 5 * SECOND);
        assertThat(time.now().bound().orElseThrow()).isBetween(Duration.ofMillis(1), Duration.ofMillis(2));
    }

    @Test
    void ptp_narrows_the_interval_of_ntp_servers() {
        time = time(1);
        port = port();
        respond(0, 5 * SECOND);
        assertThat(time.now().bound().orElseThrow()).isGreaterThan(Duration.ofMillis(9));
        report(WITHIN_A_MICROSECOND, 5 * SECOND + 2 * MILLI);
        long middle = time.now().earliest() / 2 + time.now().latest() / 2;
        assertThat(middle).isCloseTo(World.BEGIN + machine.tick + 5 * SECOND + 2 * MILLI, within(MILLI));
        assertThat(status().reason()).isEqualTo("2 of 2 responding sources agree");
    }

    @Test
    void two_agreeing_servers_outvote_a_wrong_master() {
        time = time(2);
        port = port();
        respond(0, 5 * SECOND);
        respond(1, 5 * SECOND);
        report(WITHIN_A_MICROSECOND, 9 * SECOND);
        Now now = time.now();
        assertThat(now.earliest())
                .isBetween(World.BEGIN + machine.tick + 4 * SECOND, World.BEGIN + machine.tick + 6 * SECOND);
        assertThat(status().sources().getLast().mark()).isEqualTo(TimeStatus.Mark.LIES);
        assertThat(status().reason()).isEqualTo("2 of 3 responding sources agree");
    }

    @Test
    void one_server_that_contradicts_a_ptp_clock_leaves_the_time_unknown() {
        time = time(1);
        port = port();
        report(WITHIN_A_MICROSECOND, 9 * SECOND);
        respond(0, 5 * SECOND);
        assertThat(time.now().state()).isEqualTo(Now.State.HOLDOVER);
    }

    @Test
    void a_lost_master_no_longer_counts() {
        time = time(1);
        port = port();
        report(WITHIN_A_MICROSECOND, 5 * SECOND + 300 * MILLI);
        machine.tick += 60 * SECOND;
        port.live(machine.tick);
        assertThat(time.now().state()).isEqualTo(Now.State.HOLDOVER);
        respond(0, 5 * SECOND);
        assertThat(time.now().state()).isEqualTo(Now.State.SYNCHRONISED);
        assertThat(status().reason()).isEqualTo("1 of 1 responding sources");
    }

    private TimeStatus status() {
        return time.status(List.of(Duration.ZERO, Duration.ZERO, Duration.ZERO), Optional.empty(), Optional.empty());
    }

    private static Offset<Long> within(long nanos) {
        return Offset.offset(nanos);
    }

    private TrueTime time(int servers) {
        List<TimeConfig.Server> requested = List.of(
                        TimeConfig.Server.parse("192.0.2.1"), TimeConfig.Server.parse("192.0.2.2"))
                .subList(0, servers);
        TimeConfig requesting =
                TimeConfig.requesting(requested, TimeConfig.off().polling());
        TimeConfig config = World.withPtp(requesting, new TimeConfig.Ptp("eth0", SETTINGS, accuracy));
        return new TrueTime(config, Steering.NONE, machine, () -> machine.tick);
    }

    private PtpPort port() {
        return new PtpPort(
                SETTINGS,
                new PortIdentity(50, 1),
                new PtpTimeSource(time),
                machine,
                new PtpSource(time, accuracy),
                new SeededRandomness(1),
                machine.tick);
    }

    /** A server that is wrong by 10 ms at most. */
    private void respond(int server, long off) {
        long requested = ++machine.tick;
        machine.tick += 1_000;
        long reported = World.BEGIN + machine.tick + off;
        machine.tick += 1_000;
        Exchange.Upstream upstream = new Exchange.Upstream(2, Leap.NONE, 0, 10 * MILLI, -30, 1);
        Exchange exchange = new Exchange(requested, reported, reported, machine.tick, 0, upstream);
        time.received(
                time.servers().get(server), InetAddress.getLoopbackAddress(), new Reply.Response(exchange, false));
    }

    /** Sends Announce, Sync, Follow_Up, and the Delay_Resp to the port's request; each direction takes 50 µs. */
    private void report(int accuracy, long off) {
        machine.tick++;
        for (int i = 0; i < 2; i++) {
            byte[] announce = packet("0b02004000000008" + "000000000000000000000000" + "00000000000000090001" + "0001"
                    + "0501" + "00000000000000000000" + "0025" + "00" + "80" + "06214e5d" + "80" + "0000000000000009"
                    + "0000" + "20");
            announce[ACCURACY_AT] = (byte) accuracy;
            receive(announce);
        }
        ByteBuffer sync = ByteBuffer.wrap(packet("0002002c00000000" + "000000000000000000000000"
                + "00000000000000090001" + "0001" + "0000" + "00000000000000000000"));
        write(sync, World.BEGIN + machine.tick + off + 37 * SECOND);
        machine.tick += 50_000;
        receive(sync.array());
        machine.tick += 50_000;
        ByteBuffer response = ByteBuffer.wrap(packet("0902003600000000" + "000000000000000000000000"
                + "00000000000000090001" + "0001" + "0300" + "00000000000000000000" + "00000000000000320001"));
        write(response, World.BEGIN + machine.tick + off + 37 * SECOND);
        machine.tick += 50_000;
        receive(response.array());
    }

    private static void write(ByteBuffer packet, long nanos) {
        packet.putInt(36, (int) (nanos / SECOND)).putInt(40, (int) (nanos % SECOND));
    }

    private static byte[] packet(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    private void receive(byte[] packet) {
        port.onMessage(ByteBuffer.wrap(packet), InetAddress.getLoopbackAddress(), new Stamp(machine.tick, 0, true));
    }

    /** A machine whose two clocks have no drift. */
    private static final class Machine implements Clock, PtpTransport {
        private long tick = 1;

        @Override
        public long unixMillis() {
            return unixNanos() / MILLI;
        }

        @Override
        public long unixNanos() {
            return World.BEGIN + tick;
        }

        @Override
        public Stamp sendStamped(byte[] packet, InetAddress to) {
            return new Stamp(tick, 0, true);
        }

        @Override
        public void send(byte[] packet, InetAddress to) {
            // There are no other clocks.
        }
    }
}
