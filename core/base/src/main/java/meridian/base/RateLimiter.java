package meridian.base;

import java.util.Arrays;

/**
 * A thread-safe rate limiter with fixed memory. It uses the generic cell rate algorithm (ITU-T I.371): it stores only each client's theoretical arrival
 * time. Once that has passed the client is like an unknown one, so evicting it loses nothing.
 *
 * <p>Each client hashes, by a secret, to one small group of slots. When all are busy, a new client takes over the slot
 * that is free soonest, including its time. So a group's earliest time never decreases, and an evicted client cannot
 * exceed its rate.
 */
public final class RateLimiter {
    private static final int PLACES = 16;
    private static final int LOCKS = 64;
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private final long interval;
    private final long ahead;
    private final long begin;
    private final long secret;
    private final int groups;
    private final long[] clients;
    private final long[] busyUntil;
    private final Object[] locks;

    /** Creates a limiter for a single client, to be used with {@link #allows}. */
    public RateLimiter(Rate rate, long begin) {
        this(rate, 1, begin, 0);
    }

    /**
     * Creates a limiter for many clients. All times are readings of a {@link Ticker}.
     *
     * @param secret determines which clients share a group
     */
    public RateLimiter(Rate rate, int clientsMax, long begin, long secret) {
        this.interval = rate.intervalNanos();
        this.ahead = Math.multiplyExact(interval, rate.burst() - 1L);
        this.begin = begin;
        this.secret = secret;
        this.groups = Math.ceilDiv(clientsMax, PLACES);
        this.clients = new long[Math.multiplyExact(groups, PLACES)];
        this.busyUntil = new long[clients.length];
        this.locks = new Object[Math.min(groups, LOCKS)];
        Arrays.setAll(locks, _ -> new Object());
    }

    /** Counts a request of the single client, unless it exceeds the rate. */
    public boolean allows(long now) {
        return take(0, now) == 0;
    }

    /** Counts a request and returns 0. If it exceeds the rate, it is not counted, and this returns the nanoseconds until a retry. */
    public long take(long client, long now) {
        long time = now - begin;
        int group = group(client);
        synchronized (locks[group % LOCKS]) {
            int place = place(group, client);
            long from = Math.max(busyUntil[place], time);
            long wait = from - time - ahead;
            if (wait > 0) {
                return wait;
            }
            clients[place] = client;
            busyUntil[place] = from + interval;
            return 0;
        }
    }

    /** Refunds the client's last counted request. */
    public void release(long client) {
        int group = group(client);
        synchronized (locks[group % LOCKS]) {
            int place = place(group, client);
            if (clients[place] == client) {
                busyUntil[place] -= interval;
            }
        }
    }

    private int group(long client) {
        long mixed = (client ^ secret) * SPREAD;
        mixed = (mixed ^ (mixed >>> 32)) * SPREAD;
        return (int) Long.remainderUnsigned(mixed ^ (mixed >>> 29), groups);
    }

    /** Returns the client's own slot, or else the one that is free soonest. */
    private int place(int group, long client) {
        int soonest = group * PLACES;
        for (int place = group * PLACES; place < (group + 1) * PLACES; place++) {
            if (clients[place] == client) {
                return place;
            }
            if (busyUntil[place] < busyUntil[soonest]) {
                soonest = place;
            }
        }
        return soonest;
    }
}
