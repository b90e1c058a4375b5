package meridian.store;

import meridian.access.AccessProblem;
import meridian.base.Limit;
import meridian.store.state.FeatureLevel;

/** A well-formed request that the store refuses; nothing was changed. */
public sealed interface StoreError {
    /** The requested revision has been compacted. */
    record Compacted(long compactedRevision) implements StoreError {}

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

    /** Not all members support it yet: see {@link FeatureLevel}. */
    record FeatureLevelTooLow(int needed, int current) implements StoreError {}

    /** An error of one group that the routing node retries. Clients never see it. */
    sealed interface Transient extends StoreError {}

    /** @param age of the oldest transaction that locks or claims one of the keys */
    record Locked(long age) implements Transient {}

    /** The shard was split, and its children have the keys. */
    record Sealed() implements Transient {}

    /** Recovery has aborted the undecided transactions up to this time. */
    record Fenced(long fence) implements Transient {}

    /** Permission denied, or an invalid change of users and roles. */
    record AccessRefused(AccessProblem problem) implements StoreError {}
}
