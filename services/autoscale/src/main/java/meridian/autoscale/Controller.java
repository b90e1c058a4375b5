package meridian.autoscale;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.autoscale.driver.Condition;
import meridian.autoscale.driver.Condition.State;
import meridian.autoscale.driver.Driver;
import meridian.autoscale.policy.Forecast;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Reading;
import meridian.autoscale.policy.Scaler;
import meridian.cluster.Job;
import meridian.cluster.SystemState;
import meridian.cluster.Table;
import meridian.component.NodeContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scales one target in this region, while the {@link Pool} names this node. Each round observes, decides and applies. */
final class Controller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
    private static final long CHART_STEP_MILLIS = 5_000;
    private static final int CHART_POINTS = 720;

    private final Resources resources;
    private final NodeContext node;
    private final String name;
    private final String self;
    private final ScaleState.Rows rows;
    private final Forecast forecast;
    private final Deque<ScaleApi.Point> chart = new ConcurrentLinkedDeque<>();
    private final CompletableFuture<Job> job = new CompletableFuture<>();
    private volatile ScaleApi.Live live = ScaleApi.Live.of(State.PENDING, "the controller is starting");
    private Optional<Setup> setup = Optional.empty();
    private @Nullable Scaler scaler;

    /** The pool as this round has last read or written it. */
    private Pool pool = Pool.NEW;

    /** The driver and the signals, which are created from the target's file. */
    private record Setup(ScaleState.Entry entry, Driver driver, Signals signals) {}

    /** Another controller or a user has changed the pool during the round. */
    private static final class Superseded extends RuntimeException {}

    Controller(Resources resources, String name) {
        this.resources = resources;
        this.node = resources.node();
        this.name = name;
        this.self = resources.self().node().name();
        this.rows = resources.state().rows(name, resources.self().region());
        this.forecast = new Forecast(rows.history());
        job.complete(node.jobs().every("control", Duration.ofSeconds(1), this::run));
    }

    void trigger() {
        job.join().trigger();
    }

    ScaleApi.Live live(boolean withChart) {
        ScaleApi.Live last = live;
        return withChart
                ? new ScaleApi.Live(
                        last.condition(),
                        last.ready(),
                        last.forecast(),
                        last.readings(),
                        last.instances(),
                        List.copyOf(chart))
                : last;
    }

    private void run() throws InterruptedException {
        // In this order: a new file also changes the pool, so no action passes the fence with an old file.
        pool = rows.pool.get().orElse(Pool.NEW);
        Optional<ScaleState.Entry> entry = resources.state().find(name);
        if (entry.isEmpty() || !pool.controller().equals(self)) {
            return;
        }
        job.join().setInterval(entry.get().target().interval());
        State before = live.condition().state();
        try {
            Optional<String> denial = Permissions.ownerDenial(node, entry.get());
            if (denial.isPresent()) {
                tearDown();
                scaler = null;
                live = ScaleApi.Live.of(State.PERMISSION_DENIED, denial.get());
            } else {
                live = round(setUp(entry.get()));
            }
        } catch (Superseded _) {
            trigger();
        } catch (HttpTimeoutException e) {
            live = ScaleApi.Live.of(State.DRIVER_TIMEOUT, String.valueOf(e.getMessage()));
        } catch (SystemState.Unavailable _) {
            live = ScaleApi.Live.of(State.UNAVAILABLE, self + " cannot write to the store");
        } catch (IOException | RuntimeException e) {
            live = ScaleApi.Live.of(State.DRIVER_FAILED, String.valueOf(e.getMessage()));
        }
        if (live.condition().state().isFailing() && live.condition().state() != before) {
            LOG.warn(
                    "Target {} is in state {}: {}",
                    name,
                    live.condition().state().label(),
                    live.condition().reason());
        }
    }

    private Setup setUp(ScaleState.Entry entry) {
        if (setup.filter(each -> each.entry.definition().equals(entry.definition()))
                .isEmpty()) {
            tearDown();
            setup = Optional.of(new Setup(entry, resources.driver(entry), new Signals(resources, entry)));
        }
        return setup.orElseThrow();
    }

    private void tearDown() {
        setup.ifPresent(last -> last.signals.close());
        setup = Optional.empty();
    }

    private ScaleApi.Live round(Setup current) throws IOException, InterruptedException {
        Policy policy = current.entry.target().policy();
        // If the driver fails, the stabilization windows begin again: they must not elapse without readings.
        Scaler previous = scaler;
        scaler = null;
        Driver.Observation observed = current.driver.observe();
        List<Reading> readings = current.signals.read(observed);
        long now = node.environment().clock().unixMillis();
        Scaler.Input input = new Scaler.Input(
                TimeUnit.NANOSECONDS.toMillis(node.environment().ticker().nanos()),
                Objects.requireNonNullElse(pool.desired(), observed.size()),
                readings,
                policy.scheduled(now),
                policy.forecast().map(settings -> forecast.size(settings, now)).orElse(0));
        Scaler.Decision decision = Objects.requireNonNullElse(previous, Scaler.start(input.millis(), input.size()))
                .decide(policy, input);
        scaler = decision.next();

        int size = pool.paused() ? Math.clamp(input.size(), policy.min(), policy.max()) : decision.size();
        if (!Objects.equals(pool.desired(), size)) {
            String reason = pool.paused() ? "it is paused, within min and max" : decision.reason();
            commit(txn -> rows.record(
                    txn,
                    pool,
                    new ScaleApi.Decision(
                            now, self, input.size(), size, reason, readings, input.scheduled(), input.forecast())));
            LOG.info("Scaled {} from {} to {}: {}", name, input.size(), size, reason);
        }
        current.driver.apply(size, this::commitWith);
        remember(
                new ScaleApi.Point(now, input.isComplete() ? decision.next().average() : null, size, observed.ready()),
                policy);
        return new ScaleApi.Live(
                condition(observed, input, decision, size, policy),
                observed.ready(),
                policy.forecast().map(forecast::describe).orElse(""),
                readings,
                observed.instances(),
                List.of());
    }

    private void remember(ScaleApi.Point point, Policy policy) {
        if (chart.isEmpty() || Math.abs(point.millis() - chart.getLast().millis()) >= CHART_STEP_MILLIS) {
            chart.add(point);
            if (chart.size() > CHART_POINTS) {
                chart.removeFirst();
            }
        }
        Optional.ofNullable(point.demand())
                .filter(_ -> policy.forecast().isPresent())
                .flatMap(demand -> forecast.record(point.millis(), demand))
                .ifPresent(day -> commitWith(txn -> rows.saveDay(txn, day)));
    }

    private Condition condition(
            Driver.Observation observed, Scaler.Input input, Scaler.Decision decision, int size, Policy policy) {
        Optional<Condition> missing = input.readings().stream()
                .filter(each -> !each.error().isEmpty() && !pool.paused())
                .map(each -> new Condition(State.SIGNAL_MISSING, each.signal() + ": " + each.error()))
                .findFirst();
        return observed.condition().or(() -> missing).orElseGet(() -> {
            if (observed.size() != size
                    || observed.ready() != size
                    || observed.instances().size() > size) {
                return new Condition(
                        State.SCALING,
                        observed.ready() + " of " + size + " are ready"
                                + (observed.instances().size() > size ? "; others are stopping" : ""));
            }
            if (pool.paused()) {
                return new Condition(State.PAUSED, "the policy recommends " + decision.recommended());
            }
            State state = !input.isComplete()
                    ? State.PENDING
                    : decision.recommended() > size && size == policy.max() ? State.LIMITED : State.STEADY;
            return new Condition(state, decision.reason());
        });
    }

    private long commitWith(Consumer<Table.Txn> writes) {
        commit(txn -> {
            writes.accept(txn);
            return pool;
        });
        return pool.token();
    }

    /** Writes the pool by compare-and-set, which fences a controller that has been replaced. */
    private void commit(Function<Table.Txn, Pool> change) {
        pool = node.state().transact(txn -> {
            if (!rows.pool.get(txn).equals(Optional.of(pool))) {
                throw new Superseded();
            }
            return rows.save(txn, change.apply(txn));
        });
        if (!rows.pool.get().equals(Optional.of(pool))) {
            node.state().catchUp();
        }
    }

    @Override
    public void close() {
        job.join().close();
        tearDown();
    }
}
