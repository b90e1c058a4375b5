package meridian.access;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.base.AddressBlock;
import meridian.base.Ticker;

/**
 * Slows down whoever guesses passwords: after a few failures of one user from one client each further attempt has to wait,
 * twice as long each time; so it does after many failures of whichever users. It counts for the client alone, so that
 * nobody can lock out others from elsewhere.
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
        // Attempts that are made at the same time count as failed until they are not.
        this.free = Math.max(FREE, config.hashingThreads() + 1);
        this.failures = new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Origin, Failures> eldest) {
                return size() > config.failuresRememberedMax();
            }
        };
    }

    /** @param user nothing for all users together */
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

    /** Would an attempt be refused now? */
    public synchronized boolean isLockedOut(String user, AddressBlock client) {
        Origin origin = new Origin(user, client);
        return mustWait(origin, free) || mustWait(origin.ofAllUsers(), FREE_OF_ALL_USERS);
    }

    private boolean mustWait(Origin origin, int allowed) {
        Failures known = failures.get(origin);
        return known != null && known.count >= allowed && ticker.nanos() - known.untilNanos < 0;
    }

    /** May there be an attempt now? It counts as failed until it succeeds, so that no others can be made beside it. */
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
