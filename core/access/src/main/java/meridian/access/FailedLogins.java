package meridian.access;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.base.AddressBlock;
import meridian.base.LruMap;
import meridian.base.Ticker;

/**
 * Login throttling: after a few failures of one user from one client, or many failures across users, each further
 * attempt must wait, twice as long each time. Counted per client, so that an attacker cannot lock out users elsewhere.
 */
public final class FailedLogins {
    private static final int FREE = 3;
    private static final int FREE_OF_ALL_USERS = 100;
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final int DOUBLINGS_MAX = 20;

    private final Ticker ticker;
    private final Duration pauseMax;
    private final int free;
    private final Map<Origin, Failures> failures;

    public FailedLogins(AccessConfig config, Ticker ticker) {
        this.ticker = ticker;
        this.pauseMax = config.lockoutMax();
        // Concurrent attempts count as failed until they succeed.
        this.free = Math.max(FREE, config.hashingThreads() + 1);
        this.failures = new LruMap<>(config.failuresRememberedMax());
    }

    /** @param user empty for the total of all users */
    private record Origin(Optional<String> user, AddressBlock client) {
        Origin(String user, AddressBlock client) {
            this(Optional.of(user), client);
        }

        Origin ofAllUsers() {
            return new Origin(Optional.empty(), client);
        }
    }

    /** @param untilNanos no attempt before this */
    private record Failures(int count, long untilNanos) {}

    /** Whether an attempt would be refused now. */
    public synchronized boolean isLockedOut(String user, AddressBlock client) {
        Origin origin = new Origin(user, client);
        return mustWait(origin, free) || mustWait(origin.ofAllUsers(), FREE_OF_ALL_USERS);
    }

    private boolean mustWait(Origin origin, int allowed) {
        Failures known = failures.get(origin);
        return known != null && known.count >= allowed && ticker.nanos() - known.untilNanos < 0;
    }

    /** Admits an attempt. It counts as failed until it succeeds, so that parallel attempts cannot bypass the limit. */
    public synchronized boolean admits(String user, AddressBlock client) {
        if (isLockedOut(user, client)) {
            return false;
        }
        Origin origin = new Origin(user, client);
        pause(origin, 1, free);
        pause(origin.ofAllUsers(), 1, FREE_OF_ALL_USERS);
        return true;
    }

    /** Restarts the pause of an admitted attempt, which a slow password check would otherwise have used up. */
    public synchronized void failed(String user, AddressBlock client) {
        Origin origin = new Origin(user, client);
        pause(origin, 0, free);
        pause(origin.ofAllUsers(), 0, FREE_OF_ALL_USERS);
    }

    private void pause(Origin origin, int newFailures, int allowed) {
        Failures known = failures.get(origin);
        int count = (known == null ? 0 : known.count) + newFailures;
        Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.clamp(count - (long) allowed, 0, DOUBLINGS_MAX));
        Duration limited = pause.compareTo(pauseMax) < 0 ? pause : pauseMax;
        failures.put(origin, new Failures(count, ticker.nanos() + limited.toNanos()));
    }

    public synchronized void succeeded(String user, AddressBlock client) {
        Origin origin = new Origin(user, client);
        failures.remove(origin);
        failures.remove(origin.ofAllUsers());
    }
}
