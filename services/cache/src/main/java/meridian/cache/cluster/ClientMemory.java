package meridian.cache.cluster;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Global limit on client memory besides keys: unfinished and queued commands, subscriptions, watched keys. Above it the
 * largest client is disconnected, as by Redis' {@code maxmemory-clients}. Used by the cache's thread; metrics may be
 * read elsewhere.
 */
public final class ClientMemory {
    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    private final long limit;
    private final Set<Account> accounts = new HashSet<>();
    private long used;
    private long evictions;

    /** @param limit in bytes */
    public ClientMemory(long limit) {
        this.limit = limit;
    }

    public long used() {
        return used;
    }

    public long evictions() {
        return evictions;
    }

    Account open(ClientHandler holder, Session.Line client) {
        Account account = new Account(holder, client);
        accounts.add(account);
        return account;
    }

    /** The memory of one client. */
    final class Account {
        private final ClientHandler holder;
        private final Session.Line client;
        private long held;
        private boolean closed;

        private Account(ClientHandler holder, Session.Line client) {
            this.holder = holder;
            this.client = client;
        }

        /** May disconnect any client, including this one: call it between commands. */
        void update(long bytes) {
            if (closed) {
                return;
            }
            used += bytes - held;
            held = bytes;
            while (used > limit) {
                Collections.max(accounts, Comparator.comparingLong(each -> each.held))
                        .evict();
            }
        }

        private void evict() {
            // With exponential backoff, or clients could fill the log.
            if (Long.bitCount(++evictions) == 1) {
                LOG.warn(
                        "{} was disconnected: it held {} bytes, and cache.client-memory is used up ({} clients so far)",
                        client.address(),
                        held,
                        evictions);
            }
            close();
            holder.end();
            client.close();
        }

        void close() {
            closed = true;
            accounts.remove(this);
            used -= held;
            held = 0;
        }
    }
}
