package meridian.autoscale;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import meridian.api.Request;
import meridian.autoscale.driver.Driver;
import meridian.autoscale.policy.Reading;
import meridian.autoscale.policy.Signal;
import meridian.autoscale.spec.Target;
import meridian.base.Formats;
import meridian.base.Ticker;
import meridian.cluster.Job;
import meridian.component.CacheClient;
import meridian.component.Telemetry;
import meridian.component.Topics;
import meridian.server.Refusal;

/** Reads the signals of a target. Those of other systems are polled by their own jobs, so that a slow one delays no decision. */
final class Signals implements AutoCloseable {
    private static final Duration POLL_INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration QUERY_INTERVAL_MIN = Duration.ofSeconds(5);

    private final Resources resources;
    private final Target target;
    private final Ticker ticker;
    private final Map<String, GatewaySampler> gateways = new HashMap<>();
    private final List<Job> jobs = new ArrayList<>();
    private final List<Function<Driver.Observation, Reading>> readers;

    private record Sample(long nanos, Reading reading) {}

    private interface Source {
        double read() throws IOException, InterruptedException;
    }

    Signals(Resources resources, ScaleState.Entry entry) {
        this.resources = resources;
        this.target = entry.target();
        this.ticker = resources.node().environment().ticker();
        this.readers = target.policy().signals().stream()
                .map(signal -> reader(signal, entry))
                .toList();
    }

    List<Reading> read(Driver.Observation observed) {
        gateways.values().forEach(GatewaySampler::sample);
        return readers.stream().map(reader -> reader.apply(observed)).toList();
    }

    private Function<Driver.Observation, Reading> reader(Signal signal, ScaleState.Entry entry) {
        String subject = signal.subject();
        return switch (signal.type()) {
            case CONCURRENCY, RATE, LATENCY -> {
                GatewaySampler sampler =
                        gateways.computeIfAbsent(subject, _ -> new GatewaySampler(resources, subject, entry.regions()));
                yield observed -> sampler.read(signal, observed.ready());
            }
            case CPU, BUSY -> ofDriver(signal);
            case LAG -> polled(signal, POLL_INTERVAL_MIN, () -> (double) topics().lag(signal.qualifier(), subject));
            case QUEUE -> polled(signal, POLL_INTERVAL_MIN, () -> (double) topics().queueDepth(subject));
            case LIST ->
                polled(signal, POLL_INTERVAL_MIN, () -> (double) resources
                        .use(CacheClient.class, "the cache")
                        .listLength(Request.callerOf(entry.definition().owner()), subject));
            case METRIC ->
                polled(
                        signal,
                        QUERY_INTERVAL_MIN,
                        () -> resources
                                .use(Telemetry.class, "telemetry")
                                .currentValue(
                                        signal.qualifier(),
                                        subject,
                                        signal.statistic(),
                                        resources.self().region()));
            case PROMQL -> polled(signal, QUERY_INTERVAL_MIN, () -> query(signal));
        };
    }

    private Topics topics() {
        return resources.use(Topics.class, "Kafka");
    }

    /** It is not overdue while no instance is ready. */
    private Function<Driver.Observation, Reading> ofDriver(Signal signal) {
        AtomicLong expectedSince = new AtomicLong(ticker.nanos());
        return observed -> {
            if (observed.utilization().isPresent() || observed.ready() == 0) {
                expectedSince.set(ticker.nanos());
            }
            return observed.utilization().isPresent()
                    ? signal.reading(observed.utilization().getAsDouble(), observed.ready())
                    : unlessOld(signal, new Sample(expectedSince.get(), signal.pending()), target.interval());
        };
    }

    private Function<Driver.Observation, Reading> polled(Signal signal, Duration intervalMin, Source source) {
        Duration interval = Collections.max(List.of(intervalMin, target.interval()));
        AtomicReference<Sample> last = new AtomicReference<>(new Sample(ticker.nanos(), signal.pending()));
        jobs.add(resources.node().jobs().every("signal", interval, () -> {
            long begun = ticker.nanos();
            try {
                last.set(new Sample(begun, signal.reading(source.read(), 0)));
            } catch (IOException | Refusal e) {
                last.set(new Sample(ticker.nanos(), signal.missing(String.valueOf(e.getMessage()))));
            }
        }));
        return _ -> unlessOld(signal, Objects.requireNonNull(last.get()), interval);
    }

    private Reading unlessOld(Signal signal, Sample sample, Duration interval) {
        Duration age = ticker.since(sample.nanos);
        return age.compareTo(target.signalAgeMax().plus(interval)) > 0
                ? signal.missing("no sample for " + Formats.duration(age.toMillis()))
                : sample.reading;
    }

    private double query(Signal signal) throws IOException, InterruptedException {
        String query = signal.subject().replace("$(REGION)", resources.self().region());
        JsonNode data = resources
                .endpoints()
                .get(signal.qualifier())
                .get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8), target.timeout())
                .path("data");
        boolean scalar = data.path("resultType").asText().equals("scalar");
        if (!scalar && data.path("result").size() != 1) {
            throw new IOException("the query returned " + data.path("result").size() + " series instead of one");
        }
        return data.at(scalar ? "/result/1" : "/result/0/value/1").asDouble(Double.NaN);
    }

    @Override
    public void close() {
        jobs.forEach(Job::cancel);
    }
}
