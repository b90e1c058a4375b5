package meridian.edge.service;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import meridian.base.Randomness;
import meridian.base.Ticker;

/** Active health checks of a service's endpoints, individually scheduled and with limited concurrency. */
final class HealthChecks {
    private static final double PERCENT = 100;

    /** The polling interval while the concurrency limit is reached. */
    private static final long FULL_PAUSE_NANOS = 10_000_000;

    private final HealthConfig config;
    private final Probe probe;
    private final ServiceEndpoints members;
    private final Executor executor;
    private final Ticker ticker;
    private final Randomness randomness;
    private final Map<ServiceEndpoint, Long> due = new HashMap<>();
    private int running;

    /** @param executor runs each check on a thread of its own */
    HealthChecks(
            HealthConfig config,
            Probe probe,
            ServiceEndpoints members,
            Executor executor,
            Ticker ticker,
            Randomness randomness) {
        this.config = config;
        this.probe = probe;
        this.members = members;
        this.executor = executor;
        this.ticker = ticker;
        this.randomness = randomness;
    }

    /**
     * Starts the checks that are due.
     *
     * @return the time of the next call
     */
    long maintain(long now) {
        List<ServiceEndpoint> ready = new ArrayList<>();
        long next = take(now, ready);
        ready.forEach(member -> executor.execute(() -> check(member)));
        return next;
    }

    private synchronized long take(long now, List<ServiceEndpoint> ready) {
        List<ServiceEndpoint> all = members.all();
        due.keySet().retainAll(all);
        long next = now + config.interval().toNanos();
        for (ServiceEndpoint member : all) {
            long time = due.getOrDefault(member, now);
            if (time - now <= 0 && running < config.checksMax()) {
                running++;
                // Postponed beyond the check's timeout; the check schedules the next one when it completes.
                time = now + 2 * config.timeout().toNanos();
                due.put(member, time);
                ready.add(member);
            }
            next = Math.min(next - now, Math.max(time - now, FULL_PAUSE_NANOS)) + now;
        }
        return next;
    }

    private void check(ServiceEndpoint member) {
        String why = null;
        try {
            probe.request(member.endpoint().place().address(), config.timeout());
        } catch (Exception e) {
            // Codecs throw arbitrary, even undeclared, exceptions on foreign protocols.
            why = e.getMessage() == null ? e.toString() : e.getMessage();
        }
        members.checked(member, config, why);
        over(member);
    }

    private synchronized void over(ServiceEndpoint member) {
        running--;
        due.replace(member, ticker.nanos() + pause());
    }

    private long pause() {
        double longer = 1 + randomness.nextDouble() * config.jitterPercent() / PERCENT;
        return (long) (config.interval().toNanos() * longer);
    }
}
