package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Network;
import meridian.testkit.SimulatedClock;
import meridian.testkit.SimulatedTicker;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.time.Exchange;
import meridian.time.Leap;
import meridian.time.Steering;
import meridian.time.TimeConfig;
import meridian.time.TrueTime;
import meridian.time.World;

/** An input is a datagram. A synchronised node receives it as a response of its source, and then as a client's request. */
class NtpFuzzTest extends FuzzTarget {
    private static final InetAddress PEER = InetAddress.ofLiteral("10.0.0.7");
    private static final SharedKeys KEYS = SharedKeys.parse("7 AES128 HEX:000102030405060708090a0b0c0d0e0f");
    private static final TimeConfig.Serving SERVING =
            new TimeConfig.Serving(Optional.empty(), List.of(Network.parse("10.0.0.0/8")), 3);

    private final TimeConfig config = World.askingOne();

    @Override
    protected void accept(byte[] input) {
        SimulatedTicker ticker = new SimulatedTicker();
        SimulatedClock clock = new SimulatedClock(ticker);
        TrueTime time = new TrueTime(config, Steering.NONE, clock, ticker);
        ticker.advance(Duration.ofMillis(1));
        Exchange.Upstream upstream = new Exchange.Upstream(3, Leap.NONE, 2_000_000, 1_000_000, -20, 1);
        Exchange first = new Exchange(0, clock.unixNanos(), clock.unixNanos(), ticker.nanos(), 0, upstream);
        time.received(time.servers().getFirst(), PEER, new Reply.Response(first, false));

        ticker.advance(Duration.ofSeconds(16));
        NtpRequest.Stamps stamps = new NtpRequest.Stamps(ticker.nanos() - 1_000_000, ticker.nanos(), 0, false);
        time.received(time.servers().getFirst(), PEER, new NtpRequest(77).read(ByteBuffer.wrap(input), stamps));

        ByteBuffer packet = ByteBuffer.wrap(input.clone());
        new NtpResponder(time, ticker, SERVING, KEYS).respond(packet, PEER, ticker::nanos);
        assertThat(packet.limit()).as("the length of the response").isLessThanOrEqualTo(input.length);
    }
}
