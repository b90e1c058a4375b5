package meridian.edge.guard;

import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Bytes;

/**
 * Which credentials were right lately. They are noted on a page; a full page is put aside, and the one that lay there is
 * thrown away, except what was used again meanwhile.
 */
final class CredentialCache {
    private final int pageMax;
    private volatile Pages pages = new Pages(0, new ConcurrentHashMap<>(), new ConcurrentHashMap<>());

    CredentialCache(int max) {
        this.pageMax = Math.ceilDiv(max, 2);
    }

    /** @param epoch how often all was forgotten before */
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

    /** Does nothing if all was forgotten since the epoch: what was right then may be wrong now. */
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
