package meridian.store.log;

import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.raft.UnstartedMember;
import meridian.store.Operation;
import meridian.store.Store;
import meridian.store.Transaction;

/** A state-changing command, replicated through the log as the body of a {@link meridian.raft.Command}. */
public sealed interface StoreCommand {
    /** Returns a {@link Store.TransactionResult}. */
    record Transact(Transaction transaction) implements StoreCommand {}

    /** Returns the revision. */
    record Compact(long revision) implements StoreCommand {}

    /**
     * Returns a {@link Store.Lease}.
     *
     * @param id 0 to have one chosen
     */
    record GrantLease(long id, long seconds) implements StoreCommand {}

    /** Returns the number of keys that were attached to the lease. */
    record RevokeLease(long id) implements StoreCommand {}

    /**
     * Expires those leases that still exist, each at its own revision. Does nothing in an entry of any other term.
     * Returns the number of expired leases.
     */
    record ExpireLeases(long term, List<Long> ids) implements StoreCommand {
        public ExpireLeases {
            ids = List.copyOf(ids);
        }
    }

    /** Returns the new session's id, or the existing id if the nonce is repeated. Send it without a session. */
    record OpenSession(long nonce) implements StoreCommand {}

    /** Deletes the session and its results. Send it without a session. Returns the session's id. */
    record CloseSession(long session) implements StoreCommand {}

    /** Returns the alarms that are active afterwards. */
    record ChangeAlarm(Store.AlarmChange change) implements StoreCommand {}

    /**
     * Sets the state's size quota. It is a command because replicas must refuse the same puts even while their
     * configurations differ: a new leader sends its own if {@link View#quota} differs. Returns the quota.
     *
     * @param node the node the quota comes from, which an alarm names
     */
    record SetQuota(NodeId node, long bytes) implements StoreCommand {}

    /** Reserves membership for a node that joins later. Returns all reservations. */
    record AddMember(UnstartedMember member) implements StoreCommand {}

    /** Removes the reservation, so that no node can join from this address. Returns the remaining reservations. */
    record ForgetMember(Address peer) implements StoreCommand {}

    /** Records that all members support the commands of this {@link FeatureLevel}. Returns the effective level. */
    record RaiseFeatureLevel(int level) implements StoreCommand {}

    /** Returns the access revision. */
    record ChangeAccess(AccessChange change) implements StoreCommand {}

    /** Changes rows of the catalogue if it has that version, and then returns 1, otherwise 0. An empty value deletes its row. */
    record ChangeCatalogue(long expectedVersion, SortedMap<Bytes, Bytes> rows) implements StoreCommand {}

    /** Copies the users and roles into a space's group, unless it has newer ones. Returns the access revision. */
    record AdoptAccess(Access access) implements StoreCommand {}

    /** Changes nothing. Each replica computes a {@link StateChecksum} as of this entry. Returns 0. */
    record Checksum(long bytesPerSecond) implements StoreCommand {}

    record Shard(ShardCommand<?> command) implements StoreCommand {}

    /** Executed only if the caller is authorized at apply time; returns the command's result. */
    record OnBehalf(Caller caller, StoreCommand command) implements StoreCommand {}

    /** Returns whether it may delete any number of keys, so that applying it may take minutes. */
    default boolean isBulkDelete() {
        return switch (this) {
            case OnBehalf(Caller _, StoreCommand inner) -> inner.isBulkDelete();
            case Transact(Transaction transaction) -> deletesRange(transaction);
            case Shard(ShardCommand.Execute execute) ->
                deletesRange(execute.part().transaction());
            case Shard(ShardCommand.Decide decide) -> deletesRange(decide.part().transaction());
            case Shard(ShardCommand.Resolve resolve) -> resolve.commit().isPresent();
            case RevokeLease _ -> true;
            default -> false;
        };
    }

    private static boolean deletesRange(Transaction transaction) {
        return transaction.tree().stream()
                .flatMap(each -> Stream.concat(each.then().stream(), each.otherwise().stream()))
                .anyMatch(step -> step instanceof Operation.Delete delete
                        && !delete.range().isSingle());
    }

    /** Wraps the command for the caller. */
    default StoreCommand from(Caller caller) {
        return caller instanceof Caller.Node ? this : new OnBehalf(caller, this);
    }
}
