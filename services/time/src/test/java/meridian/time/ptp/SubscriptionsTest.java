package meridian.time.ptp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Network;
import org.junit.jupiter.api.Test;

class SubscriptionsTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final PortIdentity US = new PortIdentity(50, 1);
    private static final PortIdentity CLOCK = new PortIdentity(9, 1);
    private static final InetAddress ONE = Network.parse("10.0.0.1").first();
    private static final InetAddress OTHER = Network.parse("10.0.0.2").first();
    private static final InetAddress UNAUTHENTICATED = Network.parse("10.0.0.3").first();

    private final List<InetAddress> requested = new ArrayList<>();
    private final List<Signaling.Clause> wishes = new ArrayList<>();
    private final Subscriptions subscriptions = new Subscriptions(
            new PtpSettings(0, false, 128, 128, 37, List.of(ONE, OTHER), List.of()), US, new Recorder());
    private long now = 1_000 * SECOND;

    @Test
    void announce_is_requested_from_all_and_sync_from_the_master() {
        live(0);
        assertThat(requested).containsExactly(ONE, OTHER);
        assertThat(wishes).extracting(Signaling.Clause::type).containsExactly(Header.ANNOUNCE, Header.ANNOUNCE);
        announce(ONE);
        live(0);
        assertThat(requested).containsExactly(ONE);
        assertThat(wishes)
                .extracting(Signaling.Clause::type)
                .containsExactlyInAnyOrder(Header.SYNC, Header.DELAY_RESPONSE);
        assertThat(subscriptions.address(CLOCK)).contains(ONE);
    }

    @Test
    void an_unanswered_or_denied_request_is_retried() {
        live(0);
        live(1);
        assertThat(wishes).isEmpty();
        live(1);
        assertThat(requested).containsExactly(ONE, OTHER);
        subscriptions.granted(wishes.getFirst().granted(0), ONE, now);
        live(1);
        assertThat(wishes).isEmpty();
        live(1);
        assertThat(requested).contains(ONE);
    }

    @Test
    void a_grant_cannot_exceed_the_request() {
        live(0);
        Signaling.Clause request = wishes.getFirst();
        subscriptions.granted(
                new Signaling.Clause(Signaling.Kind.GRANT, request.type(), request.interval(), Integer.MAX_VALUE),
                ONE,
                now);
        announce(ONE);
        now += 30 * SECOND;
        announce(ONE);
        live(0);
        assertThat(wishes).as("three to this one, and one to the other").hasSize(4);
    }

    @Test
    void unconfigured_masters_are_ignored() {
        live(0);
        announce(UNAUTHENTICATED);
        assertThat(subscriptions.address(CLOCK)).isEmpty();
        assertThat(subscriptions.cancelled(wishes.getFirst(), UNAUTHENTICATED, now))
                .isFalse();
        subscriptions.granted(wishes.getFirst().granted(60), UNAUTHENTICATED, now);
        live(2);
        assertThat(requested).containsExactly(ONE, OTHER);
    }

    private void announce(InetAddress from) {
        Header header = new Header(Header.ANNOUNCE, 0, 0, 0, CLOCK, 1, 1);
        subscriptions.receive(new Announce(header, 37, 128, ClockQuality.RECEIVER, 128, 9, 0, 0x50), from, now);
    }

    private void live(int seconds) {
        requested.clear();
        wishes.clear();
        now += seconds * SECOND;
        subscriptions.live(now, Optional.of(CLOCK));
    }

    private final class Recorder implements PtpTransport {
        @Override
        public Stamp sendStamped(byte[] packet, InetAddress to) {
            throw new AssertionError("no transmit timestamp is needed");
        }

        @Override
        public void send(byte[] packet, InetAddress to) {
            requested.add(to);
            Message.read(ByteBuffer.wrap(packet)).ifPresent(message -> wishes.addAll(((Signaling) message).clauses()));
        }
    }
}
