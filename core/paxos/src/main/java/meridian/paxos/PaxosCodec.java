package meridian.paxos;

import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;

/** Wire and disk encoding of messages and registers. */
public final class PaxosCodec {
    private PaxosCodec() {}

    public static ByteWriter write(ByteWriter out, Request request) {
        return switch (request) {
            case Request.Read(Bytes key) -> out.u8(1).bytes(key);
            case Request.Prepare(Bytes key, Ballot ballot) -> write(out.u8(2).bytes(key), ballot);
            case Request.Accept(Bytes key, Ballot ballot, RegisterState state, Ballot next) ->
                write(write(write(out.u8(3).bytes(key), ballot), state), next);
            case Request.ListKeys(KeyRange range) ->
                out.u8(4).bytes(range.start()).bytes(range.end());
            case Request.RaiseFloor(Ballot floor) -> write(out.u8(5), floor);
            case Request.Remove(Bytes key, Ballot ballot) -> write(out.u8(6).bytes(key), ballot);
        };
    }

    public static Request request(ByteReader in) {
        return switch (in.u8()) {
            case 1 -> new Request.Read(in.bytes());
            case 2 -> new Request.Prepare(in.bytes(), ballot(in));
            case 3 -> new Request.Accept(in.bytes(), ballot(in), state(in), ballot(in));
            case 4 -> new Request.ListKeys(new KeyRange(in.bytes(), in.bytes()));
            case 5 -> new Request.RaiseFloor(ballot(in));
            case 6 -> new Request.Remove(in.bytes(), ballot(in));
            default -> throw new ByteReader.Malformed("an unknown request to an acceptor");
        };
    }

    public static ByteWriter write(ByteWriter out, Response response) {
        return switch (response) {
            case Response.Found(Ballot accepted, RegisterState state) -> write(write(out.u8(1), accepted), state);
            case Response.Done() -> out.u8(2);
            case Response.Keys(List<Response.Key> keys, boolean more) ->
                out.u8(3)
                        .list(
                                keys,
                                key -> write(out.bytes(key.key()), key.promised())
                                        .bool(key.present()))
                        .bool(more);
            case Response.Conflict(Ballot promised, Ballot floor) -> write(write(out.u8(4), promised), floor);
            case Response.Unavailable() -> out.u8(5);
        };
    }

    public static Response response(ByteReader in) {
        return switch (in.u8()) {
            case 1 -> new Response.Found(ballot(in), state(in));
            case 2 -> new Response.Done();
            case 3 -> new Response.Keys(in.list(() -> new Response.Key(in.bytes(), ballot(in), in.bool())), in.bool());
            case 4 -> new Response.Conflict(ballot(in), ballot(in));
            case 5 -> new Response.Unavailable();
            default -> throw new ByteReader.Malformed("an unknown response of an acceptor");
        };
    }

    public static ByteWriter write(ByteWriter out, Register register) {
        return write(write(write(out, register.promised()), register.accepted()), register.state());
    }

    public static Register register(ByteReader in) {
        return new Register(ballot(in), ballot(in), state(in));
    }

    public static ByteWriter write(ByteWriter out, AcceptorStorage.Header header) {
        return write(out.varint(header.epoch()), header.floor()).varint(header.bytes());
    }

    public static AcceptorStorage.Header header(ByteReader in) {
        return new AcceptorStorage.Header(in.varint(), ballot(in), in.varint());
    }

    public static ByteWriter write(ByteWriter out, Configuration configuration) {
        return out.varint(configuration.epoch())
                .list(configuration.acceptors(), each -> write(out, each))
                .list(configuration.incoming(), each -> write(out, each));
    }

    public static Configuration configuration(ByteReader in) {
        return new Configuration(in.varint(), in.list(() -> acceptor(in)), in.list(() -> acceptor(in)));
    }

    public static ByteWriter write(ByteWriter out, AcceptorId acceptor) {
        return out.text(acceptor.node().name()).u64(acceptor.incarnation()).varint(acceptor.joined());
    }

    public static AcceptorId acceptor(ByteReader in) {
        return new AcceptorId(new NodeId(in.text()), in.u64(), in.varint());
    }

    private static ByteWriter write(ByteWriter out, RegisterState state) {
        Content content = state.content();
        out.bytes(content.value())
                .u64(content.createRevision())
                .u64(content.modRevision())
                .varint(content.version());
        return write(out.list(state.writes(), each -> write(out, each)), state.since());
    }

    private static RegisterState state(ByteReader in) {
        return new RegisterState(
                new Content(in.bytes(), in.u64(), in.u64(), in.varint()), in.list(() -> ballot(in)), ballot(in));
    }

    private static ByteWriter write(ByteWriter out, Ballot ballot) {
        return out.varint(ballot.epoch()).u64(ballot.time()).u64(ballot.proposer());
    }

    private static Ballot ballot(ByteReader in) {
        return new Ballot(in.varint(), in.u64(), in.u64());
    }
}
