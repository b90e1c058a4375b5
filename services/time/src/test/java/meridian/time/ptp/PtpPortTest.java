package meridian.time.ptp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.base.Network;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PtpPortTest {
    private static final long SECOND = 1_000_000_000L;
    private static final PortIdentity US = new PortIdentity(50, 1);
    private static final PortIdentity MASTER = new PortIdentity(9, 1);
    private static final PortIdentity ASKER = new PortIdentity(70, 2);
    private static final InetAddress FRIEND = address("10.0.0.9");
    private static final InetAddress OTHER = address("192.0.2.9");
    private static final int MILLION = 1_000_000;
    private static final int RESPONSE_MAX = 128;

    /** The offset of a response's data in its packet, or an error code. */
    private static final int DATA_AT = 54;

    private static final int ERROR_AT = 53;

    private final SeededRandomness randomness = new SeededRandomness(1);
    private final List<Message> sent = new ArrayList<>();
    private final List<byte[]> packets = new ArrayList<>();
    private final List<DelayMeasurement> measured = new ArrayList<>();
    private final List<String> missed = new ArrayList<>();
    private Optional<Duration> bound = Optional.of(Duration.ofNanos(900_000));
    private InetAddress from = OTHER;
    private InetAddress sentTo = PtpTransport.ALL;
    private long now;

    private PtpPort port = port(true);

    private PtpPort port(boolean transmits) {
        OwnTime own = new OwnTime() {
            @Override
            public Optional<Duration> boundIn(Duration later) {
                return bound;
            }

            @Override
            public long at(long tick) {
                return 1_000 * SECOND + tick;
            }

            @Override
            public int leap() {
                return 0;
            }
        };
        PtpSettings settings = new PtpSettings(
                0,
                transmits,
                100,
                101,
                37,
                transmits ? List.of() : List.of(FRIEND),
                List.of(Network.parse("10.0.0.0/8")));
        return new PtpPort(settings, US, own, new Recorder(), new Recorder(), randomness, now);
    }

    @Test
    void it_listens_before_it_becomes_master() {
        port.live(now);
        assertThat(port.state()).isEqualTo(PtpPort.State.LISTENING);
        assertThat(sent).isEmpty();
        live(6);
        assertThat(port.state()).isEqualTo(PtpPort.State.TRANSMITTING);
        assertThat(sent).hasSize(1);
        live(6);
        assertThat(sent).hasSize(3);
        Announce announce = (Announce) sent.getFirst();
        assertThat(announce.bound()).contains(Duration.ofMillis(1));
        assertThat(announce.utcOffset()).isEqualTo(37);
        Message.FollowUp followUp = (Message.FollowUp) sent.getLast();
        assertThat(followUp.header().sequence()).isEqualTo(sent.get(1).header().sequence());
        assertThat(followUp.origin()).isEqualTo(1_037 * SECOND + now - 3);
    }

    @Test
    void it_stops_transmitting_when_it_becomes_unsynchronised() {
        transmit();
        bound = Optional.empty();
        sent.clear();
        receive(new Message.DelayRequest(Header.request(Header.DELAY_REQUEST, 0, ASKER, 1)));
        live(10);
        assertThat(sent).isEmpty();
        assertThat(port.state()).isEqualTo(PtpPort.State.LISTENING);
    }

    @Test
    void it_sends_no_syncs_until_a_worse_quality_is_announced() {
        transmit();
        bound = Optional.of(Duration.ofSeconds(2));
        port.live(now);
        assertThat(((Announce) sent.getLast()).bound()).contains(Duration.ofSeconds(10));
        for (int i = 0; i < 5; i++) {
            live(1);
            receive(new Message.DelayRequest(Header.request(Header.DELAY_REQUEST, 0, ASKER, 1)));
            assertThat(sent)
                    .noneMatch(message -> message instanceof Message.Sync || message instanceof Message.DelayResponse);
        }
        live(1);
        receive(new Message.DelayRequest(Header.request(Header.DELAY_REQUEST, 0, ASKER, 1)));
        assertThat(sent).hasSize(4);
    }

    @Test
    void it_responds_to_delay_requests() {
        transmit();
        sent.clear();
        receive(new Message.DelayRequest(new Header(Header.DELAY_REQUEST, 0, 0, 7, ASKER, 33, 0x7f)));
        Message.DelayResponse response = (Message.DelayResponse) sent.getFirst();
        assertThat(response.requester()).isEqualTo(ASKER);
        assertThat(response.header().sequence()).isEqualTo(33);
        assertThat(response.header().correction()).isEqualTo(7);
        assertThat(response.received()).isEqualTo(1_037 * SECOND + now + 3);
    }

    @Test
    void it_yields_to_a_better_clock_and_measures_the_delay() {
        transmit();
        announceTwice(MASTER, 1);
        assertThat(port.state()).isEqualTo(PtpPort.State.CALIBRATING);
        measure();
        assertThat(port.state()).isEqualTo(PtpPort.State.RECEIVING);
        DelayMeasurement passage = measured.getFirst();
        assertThat(passage.sent()).isEqualTo(463 * SECOND);
        assertThat(passage.received()).isEqualTo(463 * SECOND + 2_000);
        assertThat(passage.delay()).isEqualTo(2_000);
    }

    @Test
    void the_configured_utc_offset_is_used_unless_the_masters_is_valid() {
        announceTwice(MASTER, 1, Header.ATOMIC_TIME, 0);
        measure();
        assertThat(measured.getLast().sent()).isEqualTo(463 * SECOND);
        announceTwice(MASTER, 1, Header.ATOMIC_TIME | Header.UTC_OFFSET_VALID, 38);
        now += 3 * SECOND;
        measure();
        assertThat(measured.getLast().sent()).isEqualTo(462 * SECOND);
        announceTwice(MASTER, 1, 0, 0);
        now += 3 * SECOND;
        measure();
        assertThat(measured.getLast().sent()).isEqualTo(500 * SECOND);
    }

    private void measure() {
        sent.clear();
        receive(new Message.Sync(new Header(Header.SYNC, 0, Header.TWO_STEPS, 0, MASTER, 5, 0), 0));
        receive(new Message.FollowUp(new Header(Header.FOLLOW_UP, 0, 0, 0, MASTER, 5, 0), 500 * SECOND));
        int sequence = sent.getFirst().header().sequence();
        Header header = new Header(Header.DELAY_RESPONSE, 0, 0, 0, MASTER, sequence, 0);
        receive(new Message.DelayResponse(header, 500 * SECOND + 2_000, US));
    }

    @Test
    void a_follow_up_may_come_first_and_one_step_needs_none() {
        announceTwice(MASTER, 1);
        receive(new Message.FollowUp(new Header(Header.FOLLOW_UP, 0, 0, 0, MASTER, 5, 0), 500 * SECOND));
        assertThat(sent).isEmpty();
        receive(new Message.Sync(new Header(Header.SYNC, 0, Header.TWO_STEPS, 0, MASTER, 5, 0), 0));
        assertThat(sent).hasSize(1);
        now += 3 * SECOND;
        receive(new Message.Sync(new Header(Header.SYNC, 0, 0, 0, MASTER, 6, 0), 503 * SECOND));
        assertThat(sent).hasSize(2);
    }

    @Test
    void a_multicast_follow_up_does_not_match_a_unicast_sync() {
        announceTwice(MASTER, 1);
        Header alone = new Header(Header.SYNC, 0, Header.TWO_STEPS, 0, MASTER, 5, 0).toOne();
        receive(new Message.Sync(alone, 0));
        receive(new Message.FollowUp(new Header(Header.FOLLOW_UP, 0, 0, 0, MASTER, 5, 0), 400 * SECOND));
        assertThat(sent).isEmpty();
        receive(new Message.FollowUp(new Header(Header.FOLLOW_UP, 0, 0, 0, MASTER, 5, 0).toOne(), 500 * SECOND));
        assertThat(sent).hasSize(1);
    }

    @Test
    void it_accepts_messages_only_from_its_master() {
        announceTwice(MASTER, 1);
        receive(new Message.Sync(new Header(Header.SYNC, 0, 0, 0, ASKER, 6, 0), 503 * SECOND));
        receive(new Message.Sync(new Header(Header.SYNC, 1, 0, 0, MASTER, 6, 0), 503 * SECOND));
        assertThat(sent).isEmpty();
        measure();
        Header again = new Header(Header.DELAY_RESPONSE, 0, 0, 0, MASTER, 1, 0);
        receive(new Message.DelayResponse(again, 500 * SECOND, US));
        assertThat(measured).hasSize(1);
    }

    @Test
    void it_reports_a_timeout_of_its_master() {
        announceTwice(MASTER, 1);
        live(5);
        assertThat(missed).containsExactly("the announced master sends no Sync messages");
        live(10);
        assertThat(missed).contains("no better master is announced");
        assertThat(port.state()).isEqualTo(PtpPort.State.TRANSMITTING);
    }

    @Test
    void a_worse_clock_does_not_make_it_yield() {
        transmit();
        announceTwice(ASKER, 200);
        assertThat(port.state()).isEqualTo(PtpPort.State.TRANSMITTING);
    }

    @Test
    void management_is_read_only() {
        transmit();
        packets.clear();
        request(Management.GET, 0x2005);
        request(Management.GET, 0x2004);
        request(Management.GET, 0x7777);
        request(Management.SET, 0x2005);
        request(Management.RESPONSE, 0x2005);
        assertThat(packets).hasSize(4);
        assertThat(packets)
                .allSatisfy(response -> assertThat(
                                PortIdentity.read(ByteBuffer.wrap(response, Header.BYTES, PortIdentity.BYTES)))
                        .isEqualTo(ASKER));
        assertThat(packets.get(0)[DATA_AT]).as("priority 1").isEqualTo((byte) 100);
        assertThat(packets.get(1)[DATA_AT + PortIdentity.BYTES]).as("state").isEqualTo((byte) 6);
        assertThat(packets.get(2)[ERROR_AT]).as("no such id").isEqualTo((byte) 2);
        assertThat(packets.get(3)[ERROR_AT]).as("not setable").isEqualTo((byte) 4);
    }

    private void request(int action, int id) {
        receive(question(action, id));
    }

    private static Management question(int action, int id) {
        PortIdentity all = new PortIdentity(-1, 0xffff);
        Header header = Header.request(Header.MANAGEMENT, 0, ASKER, 1);
        return new Management(header, all, 0, action, Management.Result.DATA, id, Management.NO_DATA);
    }

    @Test
    void an_allowed_clock_gets_unicast() {
        transmit();
        from = FRIEND;
        request(Signaling.Clause.request(Header.ANNOUNCE, 0, 100), Signaling.Clause.request(Header.SYNC, -1, 1_000));
        Signaling grants = (Signaling) sent.getFirst();
        assertThat(sentTo).isEqualTo(FRIEND);
        assertThat(grants.target()).isEqualTo(ASKER);
        assertThat(grants.clauses())
                .containsExactly(
                        new Signaling.Clause(Signaling.Kind.GRANT, Header.ANNOUNCE, 0, 100),
                        new Signaling.Clause(Signaling.Kind.GRANT, Header.SYNC, -1, 300));
        live(1);
        assertThat(toOne(Announce.class)).hasSize(1);
        assertThat(toOne(Message.Sync.class)).hasSize(1);
        live(100);
        live(1);
        assertThat(toOne(Announce.class)).as("that was so for a while").isEmpty();
        assertThat(toOne(Message.FollowUp.class)).hasSize(1);
        request(new Signaling.Clause(Signaling.Kind.CANCEL, Header.SYNC, 0, 0));
        assertThat(((Signaling) sent.getLast()).clauses())
                .containsExactly(new Signaling.Clause(Signaling.Kind.ACKNOWLEDGE, Header.SYNC, 0, 0));
        live(1);
        assertThat(toOne(Message.Sync.class)).isEmpty();
        receive(new Message.DelayRequest(
                Header.request(Header.DELAY_REQUEST, 0, ASKER, 1).toOne()));
        assertThat(sent.getLast()).isInstanceOf(Message.DelayResponse.class);
        assertThat(sentTo).isEqualTo(FRIEND);
    }

    @Test
    void a_clock_that_is_not_allowed_gets_no_response() {
        transmit();
        sent.clear();
        request(Signaling.Clause.request(Header.ANNOUNCE, 0, 100));
        receive(new Message.DelayRequest(
                Header.request(Header.DELAY_REQUEST, 0, ASKER, 1).toOne()));
        assertThat(sent).isEmpty();
    }

    @Test
    void excessive_requests_are_denied() {
        transmit();
        from = FRIEND;
        for (Signaling.Clause wanted : List.of(
                Signaling.Clause.request(Header.SYNC, -5, 10),
                Signaling.Clause.request(Header.SYNC, 5, 10),
                Signaling.Clause.request(Header.ANNOUNCE, 2, 10),
                Signaling.Clause.request(Header.MANAGEMENT, 0, 10))) {
            assertThat(granted(wanted)).as(wanted.toString()).isZero();
        }
        for (int i = 1; i <= Transmitter.SUBSCRIBERS_MAX + 1; i++) {
            from = address("10.1." + i / 256 + "." + i % 256);
            assertThat(granted(Signaling.Clause.request(Header.SYNC, 0, 10)))
                    .isEqualTo(i <= Transmitter.SUBSCRIBERS_MAX ? 10 : 0);
        }
        live(20);
        assertThat(granted(Signaling.Clause.request(Header.SYNC, 0, 10))).isEqualTo(10);
    }

    @Test
    void a_sync_only_subscriber_does_not_delay_the_announcement_of_lower_quality() {
        transmit();
        from = FRIEND;
        request(Signaling.Clause.request(Header.SYNC, 0, 100));
        bound = Optional.of(Duration.ofSeconds(2));
        live(8);
        assertThat(sent.getLast()).isInstanceOf(Message.FollowUp.class);
        sent.clear();
        request(Signaling.Clause.request(Header.ANNOUNCE, 0, 100));
        live(1);
        assertThat(toOne(Message.Sync.class)).hasSize(1);
    }

    @Test
    void an_unsynchronised_port_grants_nothing() {
        from = FRIEND;
        assertThat(granted(Signaling.Clause.request(Header.ANNOUNCE, 1, 10))).isZero();
    }

    private int granted(Signaling.Clause wanted) {
        request(wanted);
        return ((Signaling) sent.getLast()).clauses().getFirst().seconds();
    }

    private void request(Signaling.Clause... clauses) {
        sent.clear();
        Header header = Header.request(Header.SIGNALING, 0, ASKER, 3).toOne();
        receive(new Signaling(header, US, List.of(clauses)));
    }

    private <T extends Message> List<T> toOne(Class<T> kind) {
        return sent.stream()
                .filter(message -> message.header().has(Header.TO_ONE))
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    @Test
    void masters_can_be_followed_by_unicast() {
        port = port(false);
        port.live(now);
        Signaling first = (Signaling) sent.getFirst();
        assertThat(sentTo).isEqualTo(FRIEND);
        assertThat(first.clauses()).containsExactly(Signaling.Clause.request(Header.ANNOUNCE, 1, 60));
        from = FRIEND;
        grant(first.clauses());
        announceTwice(MASTER, 1);
        sent.clear();
        port.live(now);
        Signaling second = (Signaling) sent.getFirst();
        assertThat(second.target()).isEqualTo(MASTER);
        assertThat(second.clauses())
                .extracting(Signaling.Clause::type)
                .containsExactlyInAnyOrder(Header.SYNC, Header.DELAY_RESPONSE);
        grant(second.clauses());
        measure();
        assertThat(sent.getFirst().header().has(Header.TO_ONE)).isTrue();
        assertThat(measured).hasSize(1);
        sent.clear();
        port.live(now);
        assertThat(sent).as("all is granted").isEmpty();
        now += 3 * SECOND;
        announceTwice(MASTER, 1);
        now += 28 * SECOND;
        announceTwice(MASTER, 1);
        port.live(now);
        assertThat(((Signaling) sent.getFirst()).clauses())
                .as("again in good time")
                .hasSize(3);
    }

    private void grant(List<Signaling.Clause> subscriptions) {
        Header header = Header.request(Header.SIGNALING, 0, MASTER, 3).toOne();
        receive(new Signaling(
                header,
                US,
                subscriptions.stream().map(wanted -> wanted.granted(300)).toList()));
    }

    @Test
    void a_cancelled_grant_is_requested_again() {
        port = port(false);
        port.live(now);
        from = FRIEND;
        grant(((Signaling) sent.getFirst()).clauses());
        sent.clear();
        Header header = Header.request(Header.SIGNALING, 0, MASTER, 4).toOne();
        receive(new Signaling(header, US, List.of(new Signaling.Clause(Signaling.Kind.CANCEL, Header.ANNOUNCE, 0, 0))));
        assertThat(((Signaling) sent.getFirst()).clauses().getFirst().kind()).isEqualTo(Signaling.Kind.ACKNOWLEDGE);
        live(2);
        assertThat(((Signaling) sent.getFirst()).clauses()).hasSize(1);
    }

    @Test
    @Tag("long")
    void a_million_random_packets_neither_crash_it_nor_exhaust_memory() {
        for (boolean transmits : List.of(true, false)) {
            port = port(transmits);
            from = FRIEND;
            transmit();
            announceTwice(MASTER, 1);
            List<byte[]> models =
                    new ArrayList<>(MessageTest.messages().map(Message::bytes).toList());
            models.add(question(Management.GET, 0x2000).bytes());
            models.add(manyWishes());
            for (int i = 0; i < MILLION / 2; i++) {
                now += randomness.nextInt(100_000_000);
                sent.clear();
                packets.clear();
                measured.clear();
                missed.clear();
                port.onMessage(ByteBuffer.wrap(broken(randomness.pick(models))), from, new Stamp(now, 3, true));
                assertThat(packets.size()).isLessThanOrEqualTo(1);
                port.live(now);
                assertThat(packets.size()).isLessThanOrEqualTo(7);
            }
        }
    }

    private static byte[] manyWishes() {
        Signaling.Clause wanted = Signaling.Clause.request(Header.SYNC, 0, 300);
        Header header = Header.request(Header.SIGNALING, 0, ASKER, 3).toOne();
        return new Signaling(header, US, Collections.nCopies(20, wanted)).bytes();
    }

    /** Some bytes are changed, removed or added. */
    private byte[] broken(byte[] model) {
        byte[] packet = randomness.chance(0.1) ? new byte[randomness.nextInt(200)] : model.clone();
        if (randomness.chance(0.3)) {
            packet = Arrays.copyOf(packet, randomness.nextInt(packet.length + 40));
        }
        for (int i = randomness.nextInt(6); i > 0 && packet.length > 0; i--) {
            packet[randomness.nextInt(packet.length)] = (byte) randomness.nextInt(256);
        }
        return packet;
    }

    private static InetAddress address(String text) {
        return Network.parse(text).first();
    }

    private void transmit() {
        live(12);
    }

    private void live(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            if (i == seconds - 1) {
                sent.clear();
            }
            port.live(now);
        }
    }

    private void announceTwice(PortIdentity clock, int priority) {
        announceTwice(clock, priority, Header.ATOMIC_TIME, 37);
    }

    private void announceTwice(PortIdentity clock, int priority, int flags, int utcOffset) {
        for (int i = 0; i < 2; i++) {
            Header header = new Header(Header.ANNOUNCE, 0, flags, 0, clock, i, 1);
            receive(new Announce(
                    header, utcOffset, priority, new ClockQuality(6, 0x21, 0), 128, clock.clock(), 0, 0x20));
        }
    }

    private void receive(Message message) {
        port.onMessage(ByteBuffer.wrap(message.bytes()), from, new Stamp(now, 3, true));
    }

    /** Sent packets are checked, and never exceed the maximum message size. */
    private final class Recorder implements PtpTransport, MeasurementListener {
        @Override
        public Stamp sendStamped(byte[] packet, InetAddress to) {
            send(packet, to);
            return new Stamp(now, 3, true);
        }

        @Override
        public void send(byte[] packet, InetAddress to) {
            sentTo = to;
            assertThat(packet.length).isLessThanOrEqualTo(RESPONSE_MAX);
            packets.add(packet);
            Message.read(ByteBuffer.wrap(packet)).ifPresent(sent::add);
        }

        @Override
        public void follows(Announce master) {
            // The port reports it.
        }

        @Override
        public void measured(DelayMeasurement passage) {
            measured.add(passage);
        }

        @Override
        public void missed(String reason) {
            missed.add(reason);
        }

        @Override
        public void left(String reason) {
            missed.add(reason);
        }
    }
}
