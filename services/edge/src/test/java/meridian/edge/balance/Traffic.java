package meridian.edge.balance;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.LongStream;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedTicker;

/**
 * Open-loop traffic simulation: requests arrive at random, regardless of latency, at origins with limited concurrency
 * and a queue. The same seed gives the same responses.
 */
final class Traffic {
    /** How many requests an origin works on at once. */
    static final int SLOTS = 8;

    static final Duration MEAN_TIME = Duration.ofMillis(20);
    private static final int CLIENTS = 10_000;
    private static final Duration REPORT_EVERY = Duration.ofSeconds(1);

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::nanos));
    private final List<Response> responses = new ArrayList<>();
    private final SeededRandomness randomness;
    private final Map<Endpoint, Origin> origins = new LinkedHashMap<>();
    private final Balancer balancer;

    Traffic(BalanceConfig config, List<EndpointInfo> places, long seed) {
        this.randomness = new SeededRandomness(seed);
        List<Endpoint> endpoints = places.stream()
                .map(place -> new Endpoint(place, config.decay()))
                .toList();
        endpoints.forEach(endpoint -> origins.put(endpoint, new Origin(endpoint, origins.size())));
        this.balancer = config.over(endpoints, ticker, randomness.fork());
    }

    /** Sends requests for some time. Those still in flight continue in the next call. */
    void run(int requestsPerSecond, Duration time) {
        long end = ticker.nanos() + time.toNanos();
        LongStream.iterate(ticker.nanos(), at -> at < end, at -> at + REPORT_EVERY.toNanos())
                .forEach(at -> events.add(new Event(at, this::report)));
        arrive(1e9 / requestsPerSecond, end);
        while (!events.isEmpty() && events.element().nanos < end) {
            next();
        }
    }

    /** All responses in request order, after the last has arrived. */
    List<Response> finish() {
        while (!events.isEmpty()) {
            next();
        }
        responses.sort(Comparator.comparingLong(Response::sent));
        return responses;
    }

    /** Makes this origin slower by a factor. */
    void slow(int origin, int factor) {
        origin(origin).meanNanos *= factor;
    }

    /** Makes this origin fail all requests quickly. */
    void fail(int origin) {
        origin(origin).failing = true;
    }

    /** Marks this origin as new. */
    void join(int origin) {
        origin(origin).endpoint.joined(ticker.nanos());
    }

    long nanos() {
        return ticker.nanos();
    }

    private void next() {
        Event event = events.remove();
        ticker.advance(Duration.ofNanos(event.nanos - ticker.nanos()));
        event.what.run();
    }

    private void arrive(double meanGap, long end) {
        long at = ticker.nanos() + (long) (-Math.log(1 - randomness.nextDouble()) * meanGap);
        if (at < end) {
            events.add(new Event(at, () -> {
                Endpoint chosen = balancer.choose(randomness.nextInt(CLIENTS));
                Objects.requireNonNull(origins.get(chosen)).accept();
                arrive(meanGap, end);
            }));
        }
    }

    private void report() {
        origins.values().forEach(Origin::report);
    }

    private Origin origin(int number) {
        return List.copyOf(origins.values()).get(number);
    }

    private record Event(long nanos, Runnable what) {}

    /** @param sent when its request arrived, by the ticker */
    record Response(int origin, long sent, long latencyNanos) {}

    private final class Origin {
        /** Of a log-normal distribution: one in a hundred takes four times as long as the mean. */
        private static final double SPREAD = 0.7;

        private static final long REFUSAL_NANOS = 200_000;

        private final Endpoint endpoint;
        private final int number;

        /** The send times of the queued requests. */
        private final Queue<Long> waiting = new ArrayDeque<>();

        private long meanNanos = MEAN_TIME.toNanos();
        private long workNanos;
        private int busy;
        private boolean failing;

        Origin(Endpoint endpoint, int number) {
            this.endpoint = endpoint;
            this.number = number;
        }

        void accept() {
            endpoint.began();
            long sent = ticker.nanos();
            if (failing) {
                events.add(new Event(sent + REFUSAL_NANOS, () -> end(sent, true)));
            } else if (busy < SLOTS) {
                busy++;
                work(sent);
            } else {
                waiting.add(sent);
            }
        }

        private void work(long sent) {
            long time = (long) (meanNanos * Math.exp(SPREAD * gaussian() - SPREAD * SPREAD / 2));
            workNanos += time;
            events.add(new Event(ticker.nanos() + time, () -> respond(sent)));
        }

        private void respond(long sent) {
            end(sent, false);
            if (waiting.isEmpty()) {
                busy--;
            } else {
                work(waiting.remove());
            }
        }

        private void end(long sent, boolean failed) {
            long latency = ticker.nanos() - sent;
            endpoint.ended(ticker.nanos(), latency, failed);
            responses.add(new Response(number, sent, latency));
        }

        void report() {
            double cpu = Math.min(1, (double) workNanos / SLOTS / REPORT_EVERY.toNanos());
            endpoint.reported(ticker.nanos(), cpu, (double) (busy + waiting.size()) / SLOTS);
            workNanos = 0;
        }

        private double gaussian() {
            return Math.sqrt(-2 * Math.log(1 - randomness.nextDouble()))
                    * Math.cos(2 * Math.PI * randomness.nextDouble());
        }
    }
}
