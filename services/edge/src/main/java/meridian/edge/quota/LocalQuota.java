package meridian.edge.quota;

/**
 * Rate limiter using the generic cell rate algorithm (ITU-T I.371): it stores only each client's theoretical arrival
 * time. Once that has passed the client is like an unknown one, so evicting it loses nothing.
 *
 * <p>Each client hashes, by a secret, to one small group of slots. When all are busy, a new client takes over the slot
 * that is free soonest, including its time. So a group's earliest time never decreases, and an evicted client cannot
 * exceed its rate.
 */
final class LocalQuota implements Quota {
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
    private final Object[] locks = new Object[LOCKS];

    /** @param secret determines which clients share a group */
    LocalQuota(Rate rate, int clientsMax, long begin, long secret) {
        this.interval = rate.intervalNanos();
        this.ahead = Math.multiplyExact(interval, rate.burst() - 1L);
        this.begin = begin;
        this.secret = secret;
        this.groups = Math.ceilDiv(clientsMax, PLACES);
        this.clients = new long[Math.multiplyExact(groups, PLACES)];
        this.busyUntil = new long[clients.length];
        for (int i = 0; i < LOCKS; i++) {
            locks[i] = new Object();
        }
    }

    @Override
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

    @Override
    public void release(long client, long now) {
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

    /** The client's own slot, or else the one that is free soonest. */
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
