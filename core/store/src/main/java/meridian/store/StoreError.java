package meridian.store;

import java.util.List;
import meridian.access.AccessProblem;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.store.log.FeatureLevel;

/** A well-formed request that the store refuses; nothing was changed. */
public sealed interface StoreError {
    /** The requested revision has been compacted. */
    record Compacted(long compactedRevision) implements StoreError {}

    /**
     * One revision changes more keys of a watched range than a node holds in memory for a watcher. All earlier events have been delivered.
     *
     * @param middle divides the range into two parts that each have fewer of these events
     */
    record TooManyEvents(long revision, Bytes middle) implements StoreError {
        /** The most that the events of one revision may take for one watcher, by {@link WatchEvent#bytes}. */
        public static final long BYTES_MAX = 16L << 20;

        /** @param events some of the events of the revision */
        public static TooManyEvents of(List<WatchEvent> events) {
            List<Bytes> keys = events.stream()
                    .map(event -> event.keyValue().key())
                    .sorted()
                    .toList();
            return new TooManyEvents(events.getFirst().revision(), keys.get(keys.size() / 2));
        }
    }

    record FutureRevision(long requested, long current) implements StoreError {}

    record LeaseNotFound(long lease) implements StoreError {}

    record LeaseExists(long lease) implements StoreError {}

    record LeaseTooLong(long seconds, long max) implements StoreError {}

    /** A put that keeps value or lease found no key. */
    record KeyNotFound() implements StoreError {}

    /** One transaction writes a key twice. */
    record DuplicateKey() implements StoreError {}

    record EmptyKey() implements StoreError {}

    record TooManyOperations(long count, long max) implements StoreError {}

    record TooLarge(long bytes, long max) implements StoreError {}

    /** The space is at its quota: only deletes and compactions go through. */
    record NoSpace(long used, long quota) implements StoreError {}

    /** This node is overloaded with such requests; a later retry may succeed. */
    record TooManyRequests(Limit limit) implements StoreError {}

    /** The replicas were found to differ; the group does not accept writes. */
    record Corrupt() implements StoreError {}

    /** The request needs a {@link FeatureLevel} that the cluster does not use yet. */
    record FeatureLevelTooLow(int needed, int current) implements StoreError {}

    /** An error of one group that the routing node retries. Clients never see it. */
    sealed interface Transient extends StoreError {}

    /** @param age of the oldest transaction that locks or claims one of the keys */
    record Locked(long age) implements Transient {}

    /** The shard was split, and its children have the keys. */
    record Sealed() implements Transient {}

    /** Recovery has aborted the undecided transactions up to this time. */
    record Fenced(long fence) implements Transient {}

    /** The caller lacks a permission, or has requested an invalid change of users and roles. */
    record AccessRefused(AccessProblem problem) implements StoreError {}
}
