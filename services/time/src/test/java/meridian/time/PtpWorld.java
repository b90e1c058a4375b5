package meridian.time;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import meridian.base.Clock;
import meridian.base.Network;
import meridian.testkit.SeededRandomness;
import meridian.time.ntp.Reply;
import meridian.time.ptp.PortIdentity;
import meridian.time.ptp.PtpPort;
import meridian.time.ptp.PtpSettings;
import meridian.time.ptp.PtpTransport;
import meridian.time.ptp.Stamp;

/** Simulated PTP network with a known true time. Some machines also poll their own NTP server. */
final class PtpWorld {
    private static final double DRIFT_MAX = 49e-6;
    private static final long AWAKE = Long.MAX_VALUE;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    final SeededRandomness randomness;
    final List<Machine> machines = new ArrayList<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::at));
    private final long wayLeast;
    private final long jitter;
    private final Reach reach;
    private long truth = World.BEGIN;
    double loss;

    PtpWorld(SeededRandomness randomness) {
        this.randomness = randomness;
        this.wayLeast = randomness.between(1_000, 500_000);
        this.jitter = randomness.between(0, 2_000_000);
        this.reach = randomness.pick(List.of(Reach.values()));
        this.loss = 0.2 * randomness.nextDouble();
    }

    /** @param isToldByServer whether it has an NTP server and may become master */
    Machine add(boolean isToldByServer) {
        Machine machine = new Machine(machines.size() + 1, isToldByServer);
        machines.add(machine);
        later(machine::live, randomness.between(Duration.ZERO, POLL_INTERVAL).toNanos());
        if (isToldByServer) {
            later(machine::request, randomness.between(0, 1_000_000_000L));
        }
        return machine;
    }

    private static InetAddress address(int machine) {
        return Network.parse("10.0.0." + machine).first();
    }

    private void later(Runnable what, long nanos) {
        events.add(new Event(truth + nanos, what));
    }

    /** Multicast, unicast, or both. */
    private enum Reach {
        ALL,
        ONE,
        BOTH
    }

    /** Advances the time, and checks every machine after each event. */
    void live(Duration duration) {
        long end = truth + duration.toNanos();
        while (!events.isEmpty() && events.peek().at() <= end) {
            Event next = events.remove();
            truth = next.at();
            next.what().run();
            machines.forEach(Machine::check);
        }
        truth = end;
    }

    private record Event(long at, Runnable what) {}

    /** A machine with drifting clocks and a PTP port. */
    final class Machine implements PtpTransport {
        private final double drift = DRIFT_MAX * (2 * randomness.nextDouble() - 1);
        private final long tickAtBegin = randomness.between(0, 1_000_000_000_000L);
        private final boolean kernelStamps = randomness.chance(0.5);
        private final long serverBound = randomness.between(10_000, 3_000_000);
        private final long serverOff = randomness.between(-serverBound, serverBound);
        private long wallAhead = World.BEGIN + randomness.between(-5_000_000_000_000L, 5_000_000_000_000L);
        private long asleep;
        private long asleepSince = AWAKE;
        private final InetAddress address;
        final TrueTime time;
        final PtpPort port;
        boolean isAlive = true;
        private long shownLast = Long.MIN_VALUE;
        private boolean wasKnown;
        private final List<TimeConfig.Server> servers;

        private Machine(int number, boolean isToldByServer) {
            address = address(number);
            servers = isToldByServer ? List.of(TimeConfig.Server.parse("192.0.2.1")) : List.of();
            PtpSettings settings = settings(number, isToldByServer);
            TimeConfig requesting =
                    TimeConfig.requesting(servers, TimeConfig.off().polling());
            TimeConfig config = World.withPtp(requesting, new TimeConfig.Ptp("eth0", settings, Optional.empty()));
            time = new TrueTime(config, Steering.NONE, clock(), this::tick);
            port = new PtpPort(
                    settings,
                    new PortIdentity(number, 1),
                    new PtpTimeSource(time),
                    this,
                    new PtpSource(time, Optional.empty()),
                    randomness.fork(),
                    tick());
        }

        /** Unicast requests go to the first two machines, which are the possible masters. */
        private PtpSettings settings(int number, boolean transmits) {
            List<InetAddress> masters = reach == Reach.ALL
                    ? List.of()
                    : Stream.of(1, 2)
                            .filter(other -> other != number)
                            .map(PtpWorld::address)
                            .toList();
            return new PtpSettings(0, transmits, 128, 128, 37, masters, List.of(Network.parse("10.0.0.0/8")));
        }

        private long tick() {
            return tickAtBegin + (long) ((Math.min(truth, asleepSince) - World.BEGIN - asleep) * (1 + drift));
        }

        private Clock clock() {
            return new Clock() {
                @Override
                public long unixMillis() {
                    return unixNanos() / 1_000_000;
                }

                @Override
                public long unixNanos() {
                    return tick() + wallAhead;
                }
            };
        }

        /** Only the hardware clock advances meanwhile. */
        void sleep(Duration sleep) {
            if (isAwake()) {
                asleepSince = truth;
                later(this::wake, sleep.toNanos());
            }
        }

        private void wake() {
            wallAhead += truth - asleepSince;
            asleep += truth - asleepSince;
            asleepSince = AWAKE;
        }

        private boolean isAwake() {
            return asleepSince == AWAKE;
        }

        private boolean isUp() {
            return isAlive && isAwake();
        }

        private void live() {
            if (isUp()) {
                port.live(tick());
            }
            later(this::live, POLL_INTERVAL.toNanos());
        }

        private void request() {
            later(this::request, 8_000_000_000L);
            if (!isUp()) {
                return;
            }
            long requested = tick();
            long there = randomness.between(50_000, 20_000_000);
            long back = randomness.between(50_000, 20_000_000);
            later(() -> responded(requested, truth - back + serverOff), there + back);
        }

        private void responded(long requested, long received) {
            if (isUp() && !randomness.chance(loss)) {
                Exchange.Upstream upstream = new Exchange.Upstream(2, Leap.NONE, 0, serverBound, -30, 1);
                Exchange exchange = new Exchange(requested, received, received, tick(), 0, upstream);
                time.received(
                        time.servers().getFirst(),
                        InetAddress.getLoopbackAddress(),
                        new Reply.Response(exchange, false));
            }
        }

        /** Timestamps are within their stated error, or early for sent packets, or late for received ones. */
        private Stamp stamp(int direction) {
            long error = kernelStamps ? 1_000 : 0;
            long off = kernelStamps ? randomness.between(-error, error) : direction * randomness.between(0, 200_000);
            return new Stamp(tick() + off, error, kernelStamps);
        }

        @Override
        public Stamp sendStamped(byte[] packet, InetAddress to) {
            send(packet, to);
            return stamp(-1);
        }

        @Override
        public void send(byte[] packet, InetAddress to) {
            for (Machine machine : machines) {
                boolean isMeant = to.equals(PtpTransport.ALL) ? reach != Reach.ONE : to.equals(machine.address);
                if (machine != this && isMeant && !randomness.chance(loss)) {
                    later(() -> machine.receive(packet, address), wayLeast + randomness.between(0, jitter));
                }
            }
        }

        private void receive(byte[] packet, InetAddress from) {
            if (isUp()) {
                port.onMessage(ByteBuffer.wrap(packet), from, stamp(1));
            }
        }

        @Override
        public String toString() {
            return port.identity() + (isUp() ? " up, " : " down, ") + port.state() + ", follows " + port.master()
                    + ", bound " + time.now().bound() + ", by servers " + time.boundByServers(Duration.ZERO);
        }

        private void check() {
            if (!isAwake()) {
                return;
            }
            Now now = time.now();
            wasKnown |= now.isBounded();
            boolean isRight = !now.isBounded() || (now.earliest() <= truth && truth <= now.latest());
            if (!isRight || (wasKnown && now.time() < shownLast)) {
                throw new AssertionError(
                        "the true time is " + truth + ", shown last was " + shownLast + ", and " + port.identity()
                                + " says " + now + ", it is " + port.state() + " and follows " + port.master());
            }
            shownLast = wasKnown ? now.time() : shownLast;
        }
    }
}
