package meridian.bench.autoscale;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import meridian.autoscale.policy.Forecast;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Reading;
import meridian.autoscale.policy.Scaler;
import meridian.autoscale.spec.Target;
import org.jspecify.annotations.Nullable;

/** Runs a target's real policy on the signals of a {@link Simulation}. */
final class SimulatedController implements Simulation.Autoscaler {
    private static final long MINUTE_MILLIS = 60_000;

    private final Simulation simulation;
    private final Policy policy;
    private final long stepsPerRound;
    private final Forecast forecast = new Forecast(List.of());
    private final Deque<Simulation.Step> window = new ArrayDeque<>();
    private @Nullable Scaler scaler;
    private long steps;
    private long minute;
    private int scheduled;

    public SimulatedController(Simulation simulation, Target target) {
        this.simulation = simulation;
        this.policy = target.policy();
        this.stepsPerRound = Math.max(1, target.interval().toMillis() / Simulation.STEP_MILLIS);
    }

    /** As a real controller, it sees the mean since its last round, but of at least a second. */
    @Override
    public int size(Simulation.Step step) {
        window.add(step);
        if (window.size() > Math.max(2, stepsPerRound)) {
            window.removeFirst();
        }
        if (steps++ % stepsPerRound != 0) {
            return step.size();
        }
        long now = step.millis();
        if (now / MINUTE_MILLIS != minute) {
            minute = now / MINUTE_MILLIS;
            scheduled = policy.scheduled(now);
        }
        List<Reading> readings = policy.signals().stream()
                .map(signal -> signal.reading(
                                window.stream()
                                        .mapToDouble(each -> simulation.measure(signal.type(), each))
                                        .average()
                                        .orElseThrow(),
                                step.ready())
                        .activeIf(step.served() > 0 && signal.activation() == 0))
                .toList();
        Scaler.Decision decision = Objects.requireNonNullElse(scaler, Scaler.start(now, step.size()))
                .decide(
                        policy,
                        new Scaler.Input(
                                now,
                                step.size(),
                                readings,
                                scheduled,
                                policy.forecast()
                                        .map(settings -> forecast.size(settings, now))
                                        .orElse(0)));
        scaler = decision.next();
        policy.forecast().ifPresent(_ -> forecast.record(now, decision.next().average()));
        return decision.size();
    }
}
