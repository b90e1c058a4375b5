package meridian.store.log;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import meridian.base.ByteReader;
import meridian.base.ByteReader.Malformed;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.raft.UnstartedMember;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;

/** Encodes command results, for transport from the state machine to the sender and for storage in a session. */
public final class ResultCodec {
    /** For commands with a numeric result: all except those with their own codec below. */
    public static final ResultCodec.Of<Long> NUMBER =
            new Of<>((writer, number) -> writer.varint(number), ByteReader::varint);

    public static final ResultCodec.Of<Store.TransactionResult> TRANSACTION =
            new Of<>(ResultCodec::writeTransaction, ResultCodec::readTransaction);
    public static final ResultCodec.Of<Store.Lease> LEASE = new Of<>(ResultCodec::writeLease, ResultCodec::readLease);
    public static final ResultCodec.Of<List<Store.Alarm>> ALARMS =
            new Of<>(ResultCodec::writeAlarms, ResultCodec::readAlarms);

    public static final ResultCodec.Of<List<UnstartedMember>> UNSTARTED =
            new Of<>(ResultCodec::writeUnstarted, ResultCodec::readUnstarted);

    private static final int VERSION = 1;

    private static final int DONE = 1;
    private static final int REFUSED = 2;
    private static final int SESSION_EXPIRED = 3;
    private static final int FORGOTTEN = 4;
    private static final int MALFORMED = 5;

    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int READ = 3;
    private static final int NESTED = 4;

    private static final int CAPACITY = 48;

    private ResultCodec() {}

    /** The result codec of one kind of command. */
    public record Of<T>(BiConsumer<ByteWriter, T> write, Function<ByteReader, T> read) {
        public ByteWriter write(ByteWriter writer, T value) {
            write.accept(writer, value);
            return writer;
        }

        public T read(ByteReader reader) {
            return read.apply(reader);
        }

        public Of<Optional<T>> optional() {
            return new Of<>(
                    (writer, value) -> list().write(writer, value.stream().toList()),
                    reader -> list().read(reader).stream().findFirst());
        }

        public Of<List<T>> list() {
            return new Of<>(
                    (writer, values) -> writer.list(values, each -> write(writer, each)),
                    reader -> reader.list(() -> read(reader)));
        }

        public Bytes encode(CommandResult<T> response) {
            ByteWriter writer = new ByteWriter(CAPACITY).u8(VERSION);
            switch (response) {
                case CommandResult.Given<T>(Reply.Done<T>(T value, Reply.Header header)) ->
                    write.accept(writer.u8(DONE).varint(header.revision()).varint(header.term()), value);
                case CommandResult.Given<T>(Reply.Refused<T>(StoreError error)) ->
                    StoreErrorCodec.write(writer.u8(REFUSED), error);
                case CommandResult.Given<T>(Reply<T> other) ->
                    throw new IllegalArgumentException("a state machine that answers " + other);
                case CommandResult.SessionExpired<T>() -> writer.u8(SESSION_EXPIRED);
                case CommandResult.Forgotten<T>() -> writer.u8(FORGOTTEN);
                case CommandResult.Malformed<T>(String reason) ->
                    writer.u8(MALFORMED).text(reason);
            }
            return Bytes.wrap(writer.toArray());
        }

        /** @throws Malformed if the bytes are not a result */
        public CommandResult<T> decode(Bytes bytes) {
            ByteReader reader = new ByteReader(bytes.array());
            int version = reader.u8();
            if (version != VERSION) {
                throw new Malformed("a result of format " + version + " where " + VERSION + " is known");
            }
            int tag = reader.u8();
            return switch (tag) {
                case DONE -> readDone(reader);
                case REFUSED -> new CommandResult.Given<>(new Reply.Refused<>(StoreErrorCodec.read(reader)));
                case SESSION_EXPIRED -> new CommandResult.SessionExpired<>();
                case FORGOTTEN -> new CommandResult.Forgotten<>();
                case MALFORMED -> new CommandResult.Malformed<>(reader.text());
                default -> throw new Malformed("an unknown result code " + tag);
            };
        }

        private CommandResult<T> readDone(ByteReader reader) {
            Reply.Header header = new Reply.Header(reader.varint(), reader.varint());
            return new CommandResult.Given<>(new Reply.Done<>(read.apply(reader), header));
        }
    }

    private static void writeTransaction(ByteWriter writer, Store.TransactionResult result) {
        writer.bool(result.succeeded());
        writeResults(writer, result.results());
    }

    private static Store.TransactionResult readTransaction(ByteReader reader) {
        return new Store.TransactionResult(reader.bool(), readResults(reader, 0));
    }

    private static void writeResults(ByteWriter writer, List<Result> results) {
        writer.varint(results.size());
        for (Result result : results) {
            switch (result) {
                case Result.Put(Optional<KeyValue> previous) -> {
                    writer.u8(PUT).bool(previous.isPresent());
                    previous.ifPresent(keyValue -> writeKeyValue(writer, keyValue));
                }
                case Result.Delete(long count, List<KeyValue> previous) ->
                    writeKeyValues(writer.u8(DELETE).varint(count), previous);
                case Result.Read(List<KeyValue> keyValues, long count, boolean more) ->
                    writeKeyValues(writer.u8(READ).varint(count).bool(more), keyValues);
                case Result.Nested(boolean succeeded, List<Result> nested) ->
                    writeResults(writer.u8(NESTED).bool(succeeded), nested);
            }
        }
    }

    private static List<Result> readResults(ByteReader reader, int depth) {
        if (depth > TransactionCodec.NESTING_MAX) {
            throw new Malformed("results nested deeper than " + TransactionCodec.NESTING_MAX);
        }
        return reader.list(() -> readResult(reader, depth));
    }

    private static Result readResult(ByteReader reader, int depth) {
        int tag = reader.u8();
        return switch (tag) {
            case PUT -> new Result.Put(reader.bool() ? Optional.of(readKeyValue(reader)) : Optional.empty());
            case DELETE -> new Result.Delete(reader.varint(), readKeyValues(reader));
            case READ -> readRead(reader);
            case NESTED -> new Result.Nested(reader.bool(), readResults(reader, depth + 1));
            default -> throw new Malformed("an unknown result " + tag);
        };
    }

    private static Result.Read readRead(ByteReader reader) {
        long count = reader.varint();
        boolean more = reader.bool();
        return new Result.Read(readKeyValues(reader), count, more);
    }

    private static void writeKeyValues(ByteWriter writer, List<KeyValue> keyValues) {
        writer.list(keyValues, keyValue -> writeKeyValue(writer, keyValue));
    }

    private static List<KeyValue> readKeyValues(ByteReader reader) {
        return reader.list(() -> readKeyValue(reader));
    }

    public static void writeKeyValue(ByteWriter writer, KeyValue keyValue) {
        writer.bytes(keyValue.key())
                .bytes(keyValue.value())
                .varint(keyValue.createRevision())
                .varint(keyValue.modRevision())
                .varint(keyValue.version())
                .varint(keyValue.lease());
    }

    public static KeyValue readKeyValue(ByteReader reader) {
        return new KeyValue(
                reader.bytes(), reader.bytes(), reader.varint(), reader.varint(), reader.varint(), reader.varint());
    }

    private static void writeLease(ByteWriter writer, Store.Lease lease) {
        writer.varint(lease.id()).varint(lease.timeToLive().toSeconds());
    }

    private static Store.Lease readLease(ByteReader reader) {
        return new Store.Lease(reader.varint(), Duration.ofSeconds(reader.varint()));
    }

    private static void writeAlarms(ByteWriter writer, List<Store.Alarm> alarms) {
        writer.list(alarms, alarm -> StoreCodec.writeAlarm(writer, alarm));
    }

    public static void writeUnstarted(ByteWriter writer, List<UnstartedMember> members) {
        writer.list(members, member -> StoreCodec.writeUnstarted(writer, member));
    }

    public static List<UnstartedMember> readUnstarted(ByteReader reader) {
        return reader.list(() -> StoreCodec.readUnstarted(reader));
    }

    private static List<Store.Alarm> readAlarms(ByteReader reader) {
        return reader.list(() -> StoreCodec.readAlarm(reader));
    }
}
