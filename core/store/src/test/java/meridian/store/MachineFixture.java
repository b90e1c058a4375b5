package meridian.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/** A state machine with its own log, so that tests work with commands and results. */
public final class MachineFixture implements AutoCloseable {
    public static final StorageConfig SMALL = new StorageConfig(4 << 20, 4 << 20, 64 << 10, 1);

    private final List<Entry> log = new ArrayList<>();
    private final Path folder;
    private StoreMachine machine;
    private long term = 1;
    private long clock = 1_000;

    public MachineFixture(Path folder) {
        this(folder, SMALL);
    }

    public MachineFixture(Path folder, StorageConfig storage) {
        this.folder = folder;
        this.machine = StoreMachine.open(folder, storage, Machine.disk());
    }

    /** Creates the first state of a shard, and opens it. */
    public static MachineFixture shard(Path folder, KeyRange range, List<StoreMachine> parents) {
        StoreMachine.found(folder, SMALL, Machine.disk(), new StoreMachine.Seed(range, parents))
                .close();
        return new MachineFixture(folder);
    }

    public StoreMachine machine() {
        return machine;
    }

    public List<Entry> log() {
        return log;
    }

    public void term(long newTerm) {
        term = newTerm;
    }

    public void clock(long newClock) {
        clock = newClock;
    }

    public List<Bytes> apply(List<Command> commands) {
        Entry entry = new Entry(
                new Position(term, Math.max(log.size(), machine.applied().index() + 1)),
                new Timestamp(clock),
                commands);
        clock += 10;
        log.add(entry);
        return machine.apply(entry);
    }

    public Bytes apply(StoreCommand command) {
        return apply(List.of(Command.sessionless(StoreCodec.encode(command)))).getFirst();
    }

    public Reply<Store.TransactionResult> transact(Transaction transaction) {
        return given(ResultCodec.TRANSACTION, apply(new StoreCommand.Transact(transaction)));
    }

    /** Returns the revision. */
    public long put(String key, String value) {
        return revision(transact(Transaction.of(Operation.Put.of(bytes(key), bytes(value)))));
    }

    public long put(String key, String value, long lease) {
        return revision(
                transact(Transaction.of(new Operation.Put(bytes(key), bytes(value), lease, false, false, false))));
    }

    public long delete(String key) {
        return revision(transact(Transaction.of(new Operation.Delete(KeyRange.single(bytes(key)), false))));
    }

    public Reply<Long> number(StoreCommand command) {
        return given(ResultCodec.NUMBER, apply(command));
    }

    public Reply<Store.Lease> grant(long id, long seconds) {
        return given(ResultCodec.LEASE, apply(new StoreCommand.GrantLease(id, seconds)));
    }

    /** The key's value as text. */
    public Optional<String> get(String key) {
        try (View view = machine.view()) {
            return view.get(bytes(key)).map(keyValue -> keyValue.value().toUtf8());
        }
    }

    public Reply<Result.Read> read(RangeQuery query) {
        try (View view = machine.view()) {
            return view.read(query);
        }
    }

    /** The keys with their values, as text, like {@code a=1}. */
    public List<String> list(RangeQuery query) {
        return texts(value(read(query)).keyValues());
    }

    public static List<String> texts(List<KeyValue> keyValues) {
        return keyValues.stream()
                .map(keyValue ->
                        keyValue.key().toUtf8() + "=" + keyValue.value().toUtf8())
                .toList();
    }

    /** Closes and opens again. */
    public void restart() {
        machine.close();
        machine = StoreMachine.open(folder, SMALL, Machine.disk());
    }

    @Override
    public void close() {
        machine.close();
    }

    public static Bytes bytes(String text) {
        return Bytes.utf8(text);
    }

    public static <T> Reply<T> given(ResultCodec.Of<T> codec, Bytes response) {
        if (codec.decode(response) instanceof CommandResult.Given<T>(Reply<T> reply)) {
            return reply;
        }
        throw new AssertionError("no reply but " + codec.decode(response));
    }

    public static <T> T value(Reply<T> reply) {
        return switch (reply) {
            case Reply.Done<T>(T value, Reply.Header _) -> value;
            case Reply<T> other -> throw new AssertionError("not done: " + other);
        };
    }

    public static <T> long revision(Reply<T> reply) {
        return switch (reply) {
            case Reply.Done<T>(T _, Reply.Header header) -> header.revision();
            case Reply<T> other -> throw new AssertionError("not done: " + other);
        };
    }

    public static <T> StoreError error(Reply<T> reply) {
        return switch (reply) {
            case Reply.Refused<T>(StoreError error) -> error;
            case Reply<T> other -> throw new AssertionError("not refused: " + other);
        };
    }
}
