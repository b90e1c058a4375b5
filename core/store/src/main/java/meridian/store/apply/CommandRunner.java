package meridian.store.apply;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.AccessOverlay;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.raft.UnstartedMember;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/**
 * Executes one command on an overlay and returns its result. Deterministic: depends only on the log and on limits that
 * are the same on all nodes, not on clocks or configuration.
 */
public final class CommandRunner {
    /** The longest lease, as in etcd. */
    static final long LEASE_SECONDS_MAX = 9_000_000_000L;

    private final WriteOverlay overlay;
    private final StateCounters counters;
    private final AccessOverlay access;
    private final DedupOverlay sessions;
    private final ShardOverlay shard;
    private final long term;
    private Optional<StoreCommand.Checksum> checksum = Optional.empty();

    public CommandRunner(
            WriteOverlay overlay, AccessOverlay access, DedupOverlay sessions, ShardOverlay shard, long term) {
        this.shard = shard;
        this.overlay = overlay;
        this.counters = overlay.counters();
        this.access = access;
        this.sessions = sessions;
        this.term = term;
    }

    /** The request for a checksum, if one was among the commands. */
    public Optional<StoreCommand.Checksum> checksum() {
        return checksum;
    }

    Bytes run(Bytes body) {
        StoreCommand command;
        try {
            command = StoreCodec.decode(body);
        } catch (ByteReader.Malformed e) {
            return ResultCodec.NUMBER.encode(new CommandResult.Malformed<>(String.valueOf(e.getMessage())));
        }
        return run(command);
    }

    /** Each replica of a child starts from its own copy of the sealed state, so nothing that children inherit may change. */
    private static boolean isAllowedWhenSealed(StoreCommand command) {
        return switch (command) {
            case StoreCommand.OpenSession _,
                    StoreCommand.CloseSession _,
                    StoreCommand.Checksum _,
                    StoreCommand.AddMember _,
                    StoreCommand.ForgetMember _,
                    StoreCommand.Shard(ShardCommand.Resolve _),
                    StoreCommand.Shard(ShardCommand.Recover _),
                    StoreCommand.Shard(ShardCommand.Forget _) -> true;
            default -> false;
        };
    }

    private Bytes run(StoreCommand command) {
        if (shard.isSealed() && !isAllowedWhenSealed(command)) {
            return respond(ResultCodec.NUMBER, new Reply.Refused<>(new StoreError.Sealed()));
        }
        return switch (command) {
            case StoreCommand.Shard(ShardCommand<?> inner) ->
                new ShardRunner(overlay, shard, this::refusal, term).run(inner);
            case StoreCommand.Transact(Transaction transaction) ->
                respond(ResultCodec.TRANSACTION, transact(transaction));
            case StoreCommand.Checksum request -> {
                checksum = Optional.of(request);
                yield respond(ResultCodec.NUMBER, done(0L));
            }
            case StoreCommand.Compact(long revision) -> respond(ResultCodec.NUMBER, compact(revision));
            case StoreCommand.GrantLease(long id, long seconds) -> respond(ResultCodec.LEASE, grant(id, seconds));
            case StoreCommand.RevokeLease(long id) -> respond(ResultCodec.NUMBER, revoke(id));
            case StoreCommand.ExpireLeases(long wanted, List<Long> ids) ->
                respond(ResultCodec.NUMBER, expire(wanted, ids));
            case StoreCommand.OpenSession(long nonce) -> respond(ResultCodec.NUMBER, done(openSession(nonce)));
            case StoreCommand.CloseSession(long session) -> respond(ResultCodec.NUMBER, done(sessions.close(session)));
            case StoreCommand.ChangeAlarm(Store.AlarmChange change) ->
                respond(ResultCodec.ALARMS, done(changed(change)));
            case StoreCommand.SetQuota(NodeId node, long bytes) ->
                respond(ResultCodec.NUMBER, done(setQuota(node, bytes)));
            case StoreCommand.AddMember(UnstartedMember member) ->
                respond(ResultCodec.UNSTARTED, done(counters.addMember(member)));
            case StoreCommand.ForgetMember(Address peer) ->
                respond(ResultCodec.UNSTARTED, done(counters.forgetMember(peer)));
            case StoreCommand.RaiseFeatureLevel(int level) ->
                respond(ResultCodec.NUMBER, done((long) counters.raiseFeatureLevel(level)));
            case StoreCommand.ChangeCatalogue(long expectedVersion, SortedMap<Bytes, Bytes> rows) ->
                respond(ResultCodec.NUMBER, done(counters.changeCatalogue(expectedVersion, rows) ? 1L : 0L));
            case StoreCommand.AdoptAccess(Access other) -> respond(ResultCodec.NUMBER, done(access.adopt(other)));
            case StoreCommand.ChangeAccess(AccessChange change) -> respond(ResultCodec.NUMBER, changeAccess(change));
            case StoreCommand.OnBehalf(Caller caller, StoreCommand inner) -> runFor(caller, inner);
        };
    }

    /** A refusal is encoded the same way for every result type. */
    private Bytes runFor(Caller caller, StoreCommand command) {
        StoreAuthorizer authorizer = new StoreAuthorizer(access.now(), caller, overlay.leases()::keys);
        return authorizer
                .refusal(command)
                .map(error -> respond(ResultCodec.NUMBER, new Reply.Refused<>(error)))
                .orElseGet(() -> run(command));
    }

    private Reply<Long> changeAccess(AccessChange change) {
        return access.change(change)
                .<Reply<Long>>map(problem -> new Reply.Refused<>(new StoreError.AccessRefused(problem)))
                .orElseGet(() -> done(access.now().revision()));
    }

    private static <T> Bytes respond(ResultCodec.Of<T> codec, Reply<T> reply) {
        return codec.encode(new CommandResult.Given<>(reply));
    }

    private <T> Reply<T> done(T value) {
        return new Reply.Done<>(value, new Reply.Header(counters.revision(), term));
    }

    private long openSession(long nonce) {
        return sessions.find(nonce).orElseGet(() -> sessions.open(counters.newSession(overlay.writing()), nonce));
    }

    private Optional<StoreError> refusal(Transaction transaction) {
        return corruption()
                .or(() -> TransactionCheck.refusal(transaction))
                .or(() -> spaceRefusal(TransactionCheck.putBytes(transaction)));
    }

    private Reply<Store.TransactionResult> transact(Transaction transaction) {
        Optional<StoreError> refusal = refusal(transaction);
        return refusal.isPresent()
                ? new Reply.Refused<>(refusal.get())
                : new TransactionRunner(overlay).run(transaction, term);
    }

    private Optional<StoreError> corruption() {
        return counters.hasAlarm(Store.Alarm.Kind.CORRUPT) ? Optional.of(new StoreError.Corrupt()) : Optional.empty();
    }

    /** Commands that need no space pass even at the quota, so that space can be freed. */
    private Optional<StoreError> spaceRefusal(long bytes) {
        if (bytes == 0) {
            return Optional.empty();
        }
        if (counters.quota() > 0 && counters.size() + bytes > counters.quota()) {
            counters.raise(new Store.Alarm(new NodeId(counters.quotaNode()), Store.Alarm.Kind.NO_SPACE));
        }
        return counters.hasAlarm(Store.Alarm.Kind.NO_SPACE)
                ? Optional.of(new StoreError.NoSpace(counters.size(), counters.quota()))
                : Optional.empty();
    }

    private Reply<Long> compact(long revision) {
        Optional<StoreError> refusal = corruption();
        if (refusal.isPresent()) {
            return new Reply.Refused<>(refusal.get());
        }
        if (revision > counters.revision()) {
            return new Reply.Refused<>(new StoreError.FutureRevision(revision, counters.revision()));
        }
        if (revision <= counters.compacted()) {
            return new Reply.Refused<>(new StoreError.Compacted(counters.compacted()));
        }
        if (revision > shard.now().closed(KeyRange.ALL, counters.revision())) {
            return new Reply.Refused<>(new StoreError.Locked(0));
        }
        // A shard writes into the past, so its freed bytes are counted when they are removed.
        counters.compact(revision, shard.now().range().isPresent() ? 0 : overlay.deadUpTo(revision));
        return done(revision);
    }

    private Reply<Store.Lease> grant(long id, long seconds) {
        Optional<StoreError> refusal =
                corruption().or(() -> spaceRefusal(Long.BYTES)).or(() -> leaseRefusal(id, seconds));
        return refusal.isPresent()
                ? new Reply.Refused<>(refusal.get())
                : done(overlay.leases().grant(id == 0 ? freeLeaseId() : id, seconds));
    }

    private Optional<StoreError> leaseRefusal(long id, long seconds) {
        if (seconds > LEASE_SECONDS_MAX) {
            return Optional.of(new StoreError.LeaseTooLong(seconds, LEASE_SECONDS_MAX));
        }
        return id != 0 && overlay.leases().get(id).isPresent()
                ? Optional.of(new StoreError.LeaseExists(id))
                : Optional.empty();
    }

    /** The command's timestamp is as good as a random number, and the same on every node. */
    private long freeLeaseId() {
        long id = overlay.writing();
        while (overlay.leases().get(id).isPresent()) {
            id++;
        }
        return id;
    }

    private Reply<Long> revoke(long id) {
        Optional<StoreError> refusal = corruption();
        if (refusal.isEmpty() && overlay.leases().get(id).isEmpty()) {
            refusal = Optional.of(new StoreError.LeaseNotFound(id));
        }
        return refusal.isPresent() ? new Reply.Refused<>(refusal.get()) : done(end(id));
    }

    private Reply<Long> expire(long wantedTerm, List<Long> ids) {
        long ended = 0;
        if (wantedTerm == term && corruption().isEmpty()) {
            for (long id : ids) {
                if (overlay.leases().get(id).isPresent()) {
                    overlay.begin(overlay.writing());
                    end(id);
                    ended++;
                }
            }
        }
        return done(ended);
    }

    private long end(long id) {
        long count = 0;
        for (Bytes key : overlay.leases().keys(id)) {
            overlay.delete(key);
            count++;
        }
        overlay.leases().end(id);
        return count;
    }

    private List<Store.Alarm> changed(Store.AlarmChange change) {
        switch (change) {
            case Store.AlarmChange.Raise(Store.Alarm alarm) -> counters.raise(alarm);
            case Store.AlarmChange.Clear(Store.Alarm alarm) -> counters.clear(alarm);
            case Store.AlarmChange.ListAll() -> {}
        }
        return counters.alarms();
    }

    private long setQuota(NodeId node, long bytes) {
        counters.setQuota(node.name(), Math.max(0, bytes));
        return counters.quota();
    }
}
