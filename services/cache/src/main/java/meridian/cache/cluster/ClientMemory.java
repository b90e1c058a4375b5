package meridian.cache.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Global limit on client memory besides keys: unfinished and queued commands, subscriptions, watched keys. Above it the
 * largest client is disconnected, as by Redis' {@code maxmemory-clients}. Thread-safe.
 */
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /** Smaller changes are not recorded, so that most commands take no lock. */
    private static final int PRECISION_BYTES = 2 << 10;

    private static final int LARGE_BYTES = 64 << 10;

    private final long limit;
    private final Set<Account> accounts = new HashSet<>();
    private long used;
    private long evictions;

    /** The memory of evicted clients that their threads have not freed yet. */
    private long unreleased;

    /** @param limit in bytes */
    public ClientMemory(long limit) {
        this.limit = limit;
    }

    public synchronized long used() {
        return used;
    }

    public synchronized long evictions() {
        return evictions;
    }

    /** @param release frees the memory of an evicted client, on the client's thread */
    synchronized Account open(Runnable release, Session.Line client) {
        Account account = new Account(release, client);
        accounts.add(account);
        return account;
    }

    /** Returns the accounts to evict. */
    private synchronized List<Account> resize(Account account, long bytes) {
        if (accounts.contains(account)) {
            used += bytes - account.held;
            account.held = bytes;
        }
        List<Account> evicted = new ArrayList<>();
        if (unreleased > limit / 2 && bytes > LARGE_BYTES && accounts.contains(account)) {
            // Only the caller's own memory can be freed immediately.
            evicted.add(evict(account));
        }
        while (used > limit) {
            evicted.add(evict(Collections.max(accounts, Comparator.comparingLong(each -> each.held))));
        }
        return evicted;
    }

    private synchronized Account evict(Account account) {
        // With exponential backoff, or clients could fill the log.
        if (Long.bitCount(++evictions) == 1) {
            LOG.warn(
                    "{} was disconnected: it held {} bytes, and cache.client-memory is used up ({} clients so far)",
                    account.client.origin().address(),
                    account.held,
                    evictions);
        }
        remove(account);
        unreleased += account.held;
        return account;
    }

    private synchronized void released(Account account) {
        unreleased -= account.held;
    }

    private synchronized void remove(Account account) {
        if (accounts.remove(account)) {
            used -= account.held;
        }
    }

    /** The memory of one client. Used by the client's thread. */
    final class Account {
        private final Runnable release;
        private final Session.Line client;
        private long held;

        private Account(Runnable release, Session.Line client) {
            this.release = release;
            this.client = client;
        }

        /** May disconnect any client, including this one: call it between commands. */
        void update(long bytes) {
            if (Math.abs(bytes - held) >= PRECISION_BYTES) {
                for (Account evicted : resize(this, bytes)) {
                    if (evicted.equals(this)) {
                        disconnect();
                    } else {
                        evicted.client.later(0, evicted::disconnect);
                    }
                }
            }
        }

        private void disconnect() {
            released(this);
            release.run();
            client.close();
        }

        void close() {
            remove(this);
        }
    }
}
