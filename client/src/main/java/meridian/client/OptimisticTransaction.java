package meridian.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.client.internal.Backoff;
import meridian.client.internal.Deadline;

/**
 * One attempt of {@link KeyValues#transact}. It sees its own writes, which are sent at the commit. Reads take no locks: an attempt may
 * see values of different moments, but is then repeated, whether it returns or throws. Each key that it reads or writes counts
 * towards the server's limit for one transaction. For one thread.
 */
public final class OptimisticTransaction {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(2), Duration.ofMillis(200));

    private final KeyValues store;
    private final Transaction commit;
    private final Map<Bytes, Optional<Bytes>> reads = new HashMap<>();
    private final Map<Bytes, Optional<Bytes>> writes = new LinkedHashMap<>();
    private final List<Operation> messages = new ArrayList<>();

    private OptimisticTransaction(KeyValues store) {
        this.store = store;
        this.commit = store.txn();
    }

    static <T> T run(KeyValues store, Deadline deadline, Function<OptimisticTransaction, T> work) {
        for (int attempts = 1; ; attempts++) {
            List<T> result = new ArrayList<>(1);
            if (new OptimisticTransaction(store).attempt(transaction -> result.add(work.apply(transaction)))) {
                return result.getFirst();
            }
            if (deadline.hasPassed()) {
                throw new NotAppliedException("the transaction conflicted " + attempts + " times", null);
            }
            LockSupport.parkNanos(BACKOFF.pause(attempts).toNanos());
        }
    }

    private boolean attempt(Consumer<OptimisticTransaction> work) {
        try {
            work.accept(this);
        } catch (RuntimeException e) {
            if (e instanceof MeridianException || commit.commit().succeeded()) {
                throw e;
            }
            return false;
        }
        writes.forEach((key, value) -> commit.then(value.map(present -> Operation.put(key, present))
                .orElseGet(() -> Operation.delete(KeyRange.key(key)))));
        messages.forEach(commit::then);
        return commit.commit().succeeded();
    }

    /** Returns the key's value, if it exists. */
    public Optional<Bytes> get(Bytes key) {
        Optional<Bytes> written = writes.get(key);
        return written != null ? written : reads.computeIfAbsent(key, this::read);
    }

    private Optional<Bytes> read(Bytes key) {
        Optional<KeyValue> found = store.get(key);
        commit.ifUnchangedSince(key, found.map(KeyValue::modRevision).orElse(0L));
        return found.map(KeyValue::value);
    }

    /** Returns the key's value as text, if it exists. */
    public Optional<String> get(String key) {
        return get(Bytes.utf8(key)).map(Bytes::utf8);
    }

    /** Returns the keys of a range with their values. A key that another client adds to it is a conflict too. */
    public SortedMap<Bytes, Bytes> list(KeyRange range) {
        Listing listing = store.list(range);
        commit.ifNoneNewer(range, listing.revision());
        SortedMap<Bytes, Bytes> found = new TreeMap<>();
        for (KeyValue entry : listing.entries()) {
            commit.ifUnchanged(entry);
            found.put(entry.key(), entry.value());
        }
        writes.forEach((key, value) -> {
            if (range.contains(key)) {
                value.ifPresentOrElse(present -> found.put(key, present), () -> found.remove(key));
            }
        });
        return found;
    }

    /** Writes a key. */
    public void put(Bytes key, Bytes value) {
        writes.put(key, Optional.of(value));
    }

    /** Writes a key. */
    public void put(String key, String value) {
        put(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Deletes a key. */
    public void delete(Bytes key) {
        writes.put(key, Optional.empty());
    }

    /** Deletes a key. */
    public void delete(String key) {
        delete(Bytes.utf8(key));
    }

    /** Sends a message if the transaction commits; see {@link Operation#send(String, String, String)}. */
    public void send(String topic, String key, String value) {
        messages.add(Operation.send(topic, key, value));
    }
}
