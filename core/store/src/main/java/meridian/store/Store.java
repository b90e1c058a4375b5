package meridian.store;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Urgency;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.StateMachine;
import meridian.raft.UnstartedMember;

/**
 * The store as the services and faces see it, on any node. Requests that cannot make sense are refused here, before
 * they cost a log entry; futures complete on the store's or the log's threads and must not be blocked.
 */
public interface Store extends AutoCloseable {
    /**
     * The same store for a caller: what they may not do is refused with {@link StoreError.AccessRefused}, or with
     * {@link NotPermitted} where there is no reply to say so. The store itself asks nobody and may do everything.
     */
    Store as(Caller caller);

    Accounts accounts();

    /** Are all its changes in one order? Watches, leases, locks and past revisions need that. A Paxos space has no log. */
    default boolean hasLog() {
        return true;
    }

    /** All steps of the transaction happen at one revision, or none does. */
    default CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction) {
        return transact(transaction, Urgency.AT_ONCE);
    }

    /** As above, for one that may have time to wait for other writes. */
    CompletableFuture<Reply<TransactionResult>> transact(Transaction transaction, Urgency urgency);

    /** Linearizable, and not applied as long as nobody leads, unless the query says serializable. */
    CompletableFuture<Reply<Result.Read>> read(RangeQuery query);

    /**
     * As {@link #read(RangeQuery)}, but what was done within this time before the call may be missing: so the node need
     * not ask the leader if it did a moment ago.
     */
    CompletableFuture<Reply<Result.Read>> read(RangeQuery query, Duration lag);

    /** What was acknowledged longer ago than this, anywhere, is in this node's state. Nothing if it cannot tell. */
    default Optional<Duration> age() {
        return Optional.empty();
    }

    /**
     * Bounded staleness: answers from this node's state if that is young enough, and else as {@link #read(RangeQuery)}.
     *
     * @param query not serializable
     */
    default CompletableFuture<Reply<RecentRead>> readRecent(RangeQuery query, Duration maxAge) {
        Optional<Duration> age = age().filter(known -> known.compareTo(maxAge) <= 0);
        return read(age.isPresent() ? query.asSerializable() : query)
                .thenApply(reply -> reply.map(read -> new RecentRead(read, age.orElse(Duration.ZERO))));
    }

    /** The first keys of a range in this node's state. Read on the caller's thread, in a time that does not depend on how many follow. */
    default CompletableFuture<Reply<List<KeyValue>>> scan(KeyRange range, int limit) {
        return read(RangeQuery.of(range).withLimit(limit).asSerializable())
                .thenApply(reply -> reply.map(Result.Read::keyValues));
    }

    /** From now on this node refuses clients' messages for the {@link Outbox}, because nothing would send them. */
    default void closeOutbox(String reason) {}

    /** For people who look around. */
    KeyBrowser browser();

    /** Forgets all history before the revision. */
    CompletableFuture<Reply<Long>> compact(long revision);

    /** @param id the lease's id, or 0 to have one chosen */
    CompletableFuture<Reply<Lease>> grantLease(long id, Duration timeToLive);

    /** Deletes the lease and, at one revision, all keys that go with it. */
    CompletableFuture<Reply<Long>> revokeLease(long id);

    /** Starts the lease's time afresh. Refused with {@link StoreError.LeaseNotFound} when it has ended. */
    CompletableFuture<Reply<Lease>> keepAlive(long id);

    CompletableFuture<Reply<LeaseStatus>> leaseStatus(long id, boolean withKeys);

    CompletableFuture<Reply<List<Long>>> leases();

    /**
     * Starts to follow the changes of a range. The watcher is closed by its owner, or closes itself when the request
     * cannot be served (its {@link Watcher#ending} says why).
     */
    Watcher watch(WatchQuery query, Watcher.Listener listener);

    /** Raises, clears or lists alarms. */
    CompletableFuture<Reply<List<Alarm>>> alarm(AlarmChange change);

    /** The hash of everything a client can read at the revision (0: the newest); equal on all replicas. */
    CompletableFuture<Reply<HashResult>> hash(long revision);

    /** A copy of the whole state, to be streamed and closed. Blocks. */
    StateMachine.Snapshot snapshot();

    /** Gives unused disk space back. Blocks; reads and writes go on. */
    void defragment();

    StoreStatus status();

    /** A part of that, for who asks often: it does not look at the disk. */
    default Replicator.Status group() {
        return status().group();
    }

    Load load();

    /** Makes a place in the group for a node that is still to start: it joins by itself when it does. */
    CompletableFuture<Reply<Members>> addMember(UnstartedMember member);

    /** Takes out whoever belongs to the group from this address, started or not. */
    CompletableFuture<Reply<Members>> removeMember(Address peer);

    /** Gives a learner a vote. */
    CompletableFuture<Reply<Members>> promoteMember(NodeId node);

    CompletableFuture<Reply<NodeId>> transferLeadership(NodeId target);

    @Override
    void close();

    /** @param age what was acknowledged within so long before the call may be missing */
    record RecentRead(Result.Read read, Duration age) {}

    record TransactionResult(boolean succeeded, List<Result> results) {}

    /** @param timeToLive the full time that a renewal gives */
    record Lease(long id, Duration timeToLive) {}

    record LeaseStatus(long id, Duration granted, Duration remaining, List<Bytes> keys) {}

    record HashResult(long hash, long compactedRevision, long hashedRevision) {}

    record Alarm(NodeId node, Kind kind) {
        /** What is wrong. */
        public enum Kind {
            NO_SPACE,
            CORRUPT
        }
    }

    /** What to do with alarms. */
    sealed interface AlarmChange {
        record Raise(Alarm alarm) implements AlarmChange {}

        record Clear(Alarm alarm) implements AlarmChange {}

        /** Changes nothing. */
        record ListAll() implements AlarmChange {}
    }

    /** @param unstarted were added, but no node has joined from there yet */
    record Members(List<Member> started, List<UnstartedMember> unstarted) {
        public Members {
            started = List.copyOf(started);
            List<Address> taken = started.stream().map(Member::peer).toList();
            unstarted = unstarted.stream()
                    .filter(member -> !taken.contains(member.peer()))
                    .toList();
        }

        public boolean has(Address peer) {
            return started.stream().anyMatch(member -> member.peer().equals(peer))
                    || unstarted.stream().anyMatch(member -> member.peer().equals(peer));
        }
    }

    /**
     * What the store has to do on this node.
     *
     * @param pending writes from here that wait for their outcome, and those behind them
     * @param pendingMax from so many on writes are refused
     * @param failed writes that ended as not applied or unknown, through no fault of who sent them
     * @param leases that this node watches over; only who leads does
     */
    record Load(Replicator.Load log, long pending, long pendingMax, long failed, int leases, Watches watches) {}

    /**
     * @param fellBehind how often a watcher was slower than the changes, so that it had to read them from the history
     * @param queuedBytes of changes that watchers have not taken yet
     */
    record Watches(int watchers, long fellBehind, long queuedBytes) {}

    /**
     * @param sizeOnDisk bytes of all files
     * @param accessRevision grows with each change of users, roles and permissions
     * @param featureLevel which kinds of commands all members know
     * @param sizeInUse bytes without what a defragmentation would give back, as far as known
     */
    record StoreStatus(
            Replicator.Status group,
            Members members,
            long revision,
            long compactedRevision,
            long accessRevision,
            int featureLevel,
            long sizeOnDisk,
            long sizeInUse,
            long quota,
            List<Alarm> alarms) {}
}
