package meridian.store.log;

import java.util.BitSet;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.store.log.ShardCommand.Commit;
import meridian.store.log.ShardCommand.Decided;

/** Encoding of {@link ShardCommand}s and their results, a part of {@link StoreCodec}'s format. */
public final class ShardCodec {
    static final ResultCodec.Of<Vote> VOTE = new ResultCodec.Of<>((out, vote) -> vote.write(out), Vote::read);

    public static final ResultCodec.Of<Commit> COMMIT = new ResultCodec.Of<>(
            (out, commit) ->
                    out.varint(commit.revision()).bytes(commit.succeeded().toByteArray()),
            in -> new Commit(in.varint(), BitSet.valueOf(in.byteArray())));

    public static final ResultCodec.Of<Decided> DECIDED = new ResultCodec.Of<>(
            (out, decided) -> ResultCodec.TRANSACTION.write(COMMIT.write(out, decided.commit()), decided.result()),
            in -> new Decided(COMMIT.read(in), ResultCodec.TRANSACTION.read(in)));

    private ShardCodec() {}

    static void write(ByteWriter out, ShardCommand<?> command) {
        switch (command) {
            case ShardCommand.Execute(long age, long after, Part part) ->
                part.write(out.u8(1).u64(age).u64(after));
            case ShardCommand.Prepare(TransactionId id, long age, Part part) ->
                part.write(id.write(out.u8(2)).u64(age));
            case ShardCommand.Decide decide -> {
                decide.id().write(out.u8(3)).u64(decide.age()).u64(decide.after());
                decide.part().write(out);
                decide.others().write(out).list(decide.participants(), group -> out.varint(group));
            }
            case ShardCommand.Resolve(TransactionId id, Optional<Commit> commit) ->
                COMMIT.optional().write(id.write(out.u8(4)), commit);
            case ShardCommand.Recover(TransactionId id) -> id.write(out.u8(5));
            case ShardCommand.Forget(TransactionId id) -> id.write(out.u8(6));
            case ShardCommand.DropClaim(long age) -> out.u8(7).u64(age);
            case ShardCommand.Tick(long revision) -> out.u8(8).u64(revision);
            case ShardCommand.Seal() -> out.u8(9);
        }
    }

    static ShardCommand<?> read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new ShardCommand.Execute(in.u64(), in.u64(), Part.read(in));
            case 2 -> new ShardCommand.Prepare(TransactionId.read(in), in.u64(), Part.read(in));
            case 3 ->
                new ShardCommand.Decide(
                        TransactionId.read(in), in.u64(), in.u64(), Part.read(in), Vote.read(in), in.list(in::number));
            case 4 ->
                new ShardCommand.Resolve(
                        TransactionId.read(in), COMMIT.optional().read(in));
            case 5 -> new ShardCommand.Recover(TransactionId.read(in));
            case 6 -> new ShardCommand.Forget(TransactionId.read(in));
            case 7 -> new ShardCommand.DropClaim(in.u64());
            case 8 -> new ShardCommand.Tick(in.u64());
            case 9 -> new ShardCommand.Seal();
            default -> throw new ByteReader.Malformed("an unknown shard command " + tag);
        };
    }
}
