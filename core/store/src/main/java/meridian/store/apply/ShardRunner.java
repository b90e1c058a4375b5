package meridian.store.apply;

import static meridian.store.Reply.unless;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.Limit;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.apply.ShardState.Lock;
import meridian.store.log.CommandResult;
import meridian.store.log.Footprint;
import meridian.store.log.Part;
import meridian.store.log.ShardCommand;
import meridian.store.log.ShardCommand.Commit;
import meridian.store.log.TransactionId;
import meridian.store.log.Vote;

/** Executes {@link ShardCommand}s. The limits here decide results, so they cannot be configured. */
final class ShardRunner {
    private static final Limit LOCKS = new Limit("prepared transactions of one shard", 2048);
    private static final Limit RESERVED =
            new Limit("bytes that the prepared transactions of one shard need", ResponseLimit.ENTRY_BYTES_MAX);
    private static final int CLAIMS_MAX = 256;
    private static final int CLAIM_BYTES_MAX = 64 << 10;

    /** A split has priority over all transactions. */
    private static final long SEAL_AGE = 0;

    private final WriteOverlay overlay;
    private final StateCounters counters;
    private final ShardOverlay shard;
    private final Function<Transaction, Optional<StoreError>> check;
    private final long term;

    /** @param check refuses what the group cannot write, as for any transaction */
    ShardRunner(
            WriteOverlay overlay, ShardOverlay shard, Function<Transaction, Optional<StoreError>> check, long term) {
        this.overlay = overlay;
        this.counters = overlay.counters();
        this.shard = shard;
        this.check = check;
        this.term = term;
    }

    Bytes run(ShardCommand<?> command) {
        return switch (command) {
            case ShardCommand.Execute execute -> encode(execute, execute(execute));
            case ShardCommand.Prepare prepare -> encode(prepare, prepare(prepare));
            case ShardCommand.Decide decide -> encode(decide, decide(decide));
            case ShardCommand.Resolve resolve -> encode(resolve, done(resolve(resolve)));
            case ShardCommand.Recover recover -> encode(recover, done(recover(recover.id())));
            case ShardCommand.Simple simple -> encode(simple, unless(change(simple), () -> done(counters.revision())));
        };
    }

    private static <T> Bytes encode(ShardCommand<T> command, Reply<T> reply) {
        return command.result().encode(new CommandResult.Given<>(reply));
    }

    private <T> Reply<T> done(T value) {
        return new Reply.Done<>(value, new Reply.Header(counters.revision(), term));
    }

    private Optional<StoreError> change(ShardCommand.Simple command) {
        switch (command) {
            case ShardCommand.Forget(TransactionId id) -> shard.decisions.remove(id);
            case ShardCommand.DropClaim(long age) -> shard.claims.remove(age);
            case ShardCommand.Tick(long revision) -> counters.raiseRevision(revision);
            case ShardCommand.Seal() -> {
                Optional<StoreError> refusal = admit(SEAL_AGE, () -> Footprint.EVERYTHING, false);
                if (refusal.isPresent()) {
                    return refusal;
                }
                shard.seal();
            }
        }
        return Optional.empty();
    }

    private Optional<StoreError> admit(long age, Part part, boolean takesLocks) {
        return admit(age, part::footprint, takesLocks).or(() -> check.apply(part.transaction()));
    }

    /** Refuses a request whose keys are locked, and leaves a claim for it. Only a request that takes locks also yields to older claims. */
    private Optional<StoreError> admit(long age, Supplier<Footprint> footprint, boolean takesLocks) {
        ShardState state = shard.now();
        if (state.locks().isEmpty() && state.claims().isEmpty()) {
            return Optional.empty();
        }
        Footprint keys = footprint.get();
        Optional<Long> oldest = Stream.concat(
                        state.locks().values().stream()
                                .filter(lock -> lock.keys().conflicts(keys))
                                .map(Lock::age),
                        state.claims().headMap(age).entrySet().stream()
                                .filter(claim ->
                                        takesLocks && claim.getValue().keys().conflicts(keys))
                                .map(Map.Entry::getKey))
                .min(Comparator.naturalOrder());
        shard.claims.remove(age);
        if (oldest.isPresent() && keys.write(new ByteWriter(64)).length() <= CLAIM_BYTES_MAX) {
            shard.claims.put(age, new ShardState.Claim(overlay.writing(), keys));
            if (shard.now().claims().size() > CLAIMS_MAX) {
                shard.claims.remove(shard.now().claims().lastKey());
            }
        }
        return oldest.map(StoreError.Locked::new);
    }

    private Reply<Store.TransactionResult> execute(ShardCommand.Execute command) {
        return unless(admit(command.age(), command.part(), false), () -> {
            overlay.begin(Math.max(overlay.writing(), command.after() + 1));
            return new TransactionRunner(overlay).run(command.part().transaction(), term);
        });
    }

    /** Makes all checks that the part can fail, because a commit cannot be refused. */
    private Reply<Vote> prepare(ShardCommand.Prepare command) {
        Invariant.check(!shard.isSealed(), "a sealed shard would take a lock");
        Part part = command.part();
        return unless(admit(command.age(), part, true), () -> {
            Vote vote = new TransactionRunner(overlay, ResponseLimit.ofEntry()).vote(part.transaction());
            long bytes = vote.responseBytes() + part.write(new ByteWriter(256)).length();

            return unless(overload(bytes), () -> {
                shard.locks.put(
                        command.id(), new Lock(command.age(), counters.revision(), bytes, part, part.footprint()));
                return done(vote);
            });
        });
    }

    private Optional<StoreError> overload(long bytes) {
        Collection<Lock> locks = shard.now().locks().values();
        if (!LOCKS.allows(locks.size() + 1L)) {
            return Optional.of(new StoreError.TooManyRequests(LOCKS));
        }
        return locks.isEmpty()
                        || RESERVED.allows(bytes
                                + locks.stream().mapToLong(Lock::reservedBytes).sum())
                ? Optional.empty()
                : Optional.of(new StoreError.TooManyRequests(RESERVED));
    }

    private Reply<ShardCommand.Decided> decide(ShardCommand.Decide command) {
        long fence = shard.now().fence();
        if (command.id().time() <= fence) {
            return new Reply.Refused<>(new StoreError.Fenced(fence));
        }
        return unless(admit(command.age(), command.part(), false), () -> {
            Transaction transaction = command.part().transaction();
            TransactionRunner runner = new TransactionRunner(overlay);
            Vote all = Vote.combine(List.of(command.others(), runner.compare(transaction)));
            overlay.begin(Math.max(overlay.writing(), command.after() + 1));
            Commit commit = new Commit(overlay.writing(), all.succeeded(transaction.tree()));
            Invariant.check(commit.revision() > command.after(), "a commit would precede one of its prepares");
            return unless(runner.refusal(transaction, commit.succeeded(), all.refusals()), () -> {
                shard.decisions.put(command.id(), new ShardState.Decision(commit, command.participants()));
                return done(new ShardCommand.Decided(commit, perform(transaction, commit)));
            });
        });
    }

    private Optional<Store.TransactionResult> resolve(ShardCommand.Resolve command) {
        return shard.locks
                .remove(command.id())
                .flatMap(lock -> command.commit().map(commit -> {
                    Invariant.check(
                            shard.now().locks().values().stream()
                                    .noneMatch(other -> other.keys().conflicts(lock.keys())),
                            "another transaction has locked the keys of a commit");
                    overlay.reserveForResults(lock.reservedBytes());
                    overlay.beginAt(commit.revision());
                    return perform(lock.part().transaction(), commit);
                }));
    }

    /** Executes a committed part. The revision rises even without a write: a later write of a key that was read must get a greater one. */
    private Store.TransactionResult perform(Transaction transaction, Commit commit) {
        Store.TransactionResult result = new TransactionRunner(overlay).perform(transaction, commit.succeeded());
        counters.raiseRevision(commit.revision());
        return result;
    }

    private Optional<Commit> recover(TransactionId id) {
        Optional<Commit> commit =
                Optional.ofNullable(shard.now().decisions().get(id)).map(ShardState.Decision::commit);
        if (commit.isEmpty()) {
            shard.raiseFence(id.time());
        }
        return commit;
    }
}
