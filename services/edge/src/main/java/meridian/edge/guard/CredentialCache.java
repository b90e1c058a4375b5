package meridian.edge.guard;

import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Bytes;

/**
 * Cache of verified credentials, with two generations. When the newer one is full it replaces the older, whose entries
 * are evicted unless they were used again.
 */
final class CredentialCache {
    private final int pageMax;
    private volatile Pages pages = new Pages(0, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());

    CredentialCache(int max) {
        this.pageMax = Math.ceilDiv(max, 2);
    }

    /** @param epoch how often the cache has been cleared */
    private record Pages(int epoch, ConcurrentHashMap<Bytes, Long> newer, ConcurrentHashMap<Bytes, Long> older) {}

    boolean knows(Bytes digest, long now) {
        Pages both = pages;
        Long until = both.newer.get(digest);
        if (until != null) {
            return now - until < 0;
        }
        until = both.older.get(digest);
        if (until == null || now - until >= 0) {
            return false;
        }
        remember(both.epoch, digest, until);
        return true;
    }

    int epoch() {
        return pages.epoch;
    }

    /** Does nothing if the cache was cleared since the epoch: the credentials may have become invalid. */
    synchronized void remember(int epoch, Bytes digest, long until) {
        if (epoch != pages.epoch) {
            return;
        }
        if (pages.newer.size() >= pageMax) {
            pages = new Pages(epoch, new ConcurrentHashMap<>(), pages.newer);
        }
        pages.newer.put(digest, until);
    }

    synchronized void forgetAll() {
        pages = new Pages(pages.epoch + 1, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
    }
}
