package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.paxos.AcceptorStorage.Header;

/** A Paxos acceptor. All its state is in its storage. */
public final class Acceptor {
    private static final int REGISTER_OVERHEAD_BYTES = 150;

    private final long incarnation;
    private final AcceptorStorage storage;
    private final int pageKeys;

    public Acceptor(long incarnation, AcceptorStorage storage, int pageKeys) {
        this.incarnation = incarnation;
        this.storage = storage;
        this.pageKeys = pageKeys;
    }

    /** Handles a batch of requests, and syncs once before it responds: even a read must not return state that a crash could undo. */
    public List<Response> respond(List<Request.Envelope> requests) {
        List<Response> responses = new ArrayList<>(requests.size());
        for (Request.Envelope each : requests) {
            responses.add(enter(each) ? respond(each.request()) : new Response.Unavailable());
        }
        storage.sync();
        return responses;
    }

    /** Frees its storage: it is not among the acceptors of this epoch. */
    public void retire(long epoch) {
        if (epoch > storage.header().epoch()) {
            empty(epoch);
            storage.sync();
        }
    }

    /**
     * Restores a key from a backup, before serving any request. All acceptors of the first epoch get the same content.
     */
    public void restore(Bytes key, Content content) {
        Ballot ballot = Ballot.startOf(1).next();
        RegisterState state = new RegisterState(content, List.of(), ballot);
        storage.put(key, new Register(ballot, ballot, state));
        storage.header(new Header(1, Ballot.startOf(1), storage.header().bytes() + bytes(key, state)));
    }

    private boolean enter(Request.Envelope envelope) {
        Header header = storage.header();
        if (envelope.to().incarnation() != incarnation || envelope.epoch() < header.epoch()) {
            return false;
        }
        if (envelope.to().joined() > header.epoch()) {
            // Keys from an earlier period as an acceptor may have been deleted and collected since.
            empty(envelope.epoch());
        } else if (envelope.epoch() > header.epoch()) {
            storage.header(new Header(envelope.epoch(), Ballot.startOf(envelope.epoch()), header.bytes()));
        }
        return true;
    }

    private void empty(long epoch) {
        storage.clear();
        storage.header(new Header(epoch, Ballot.startOf(epoch), 0));
    }

    private Response respond(Request request) {
        return switch (request) {
            case Request.Read(Bytes key) -> found(storage.get(key).orElseGet(this::blank));
            case Request.Prepare(Bytes key, Ballot ballot) -> prepare(key, ballot);
            case Request.Accept accept -> accept(accept);
            case Request.ListKeys(KeyRange range) -> list(range);
            case Request.RaiseFloor(Ballot floor) -> raise(floor);
            case Request.Remove(Bytes key, Ballot ballot) -> remove(key, ballot);
        };
    }

    private Ballot floor() {
        return storage.header().floor();
    }

    private Register blank() {
        return new Register(floor(), Ballot.NONE, RegisterState.absent(floor()));
    }

    private static Response found(Register register) {
        return new Response.Found(register.accepted(), register.state());
    }

    private Response prepare(Bytes key, Ballot ballot) {
        Optional<Register> stored = storage.get(key);
        Register register = stored.orElseGet(this::blank);
        if (!ballot.isAbove(register.promised())) {
            return new Response.Conflict(register.promised(), floor());
        }
        storage.put(key, new Register(ballot, register.accepted(), register.state()));
        if (stored.isEmpty()) {
            count(bytes(key, register.state()));
        }
        return found(register.accepted().equals(Ballot.NONE) ? blank() : register);
    }

    private Response accept(Request.Accept accept) {
        Bytes key = accept.key();
        Optional<Register> stored = storage.get(key);
        Register register = stored.orElseGet(this::blank);
        if (register.promised().isAbove(accept.ballot())
                || (stored.isEmpty() && accept.ballot().equals(floor()))) {
            return new Response.Conflict(register.promised(), floor());
        }
        storage.put(key, new Register(accept.next(), accept.ballot(), accept.state()));
        count(bytes(key, accept.state()) - (stored.isEmpty() ? 0 : bytes(key, register.state())));
        return new Response.Done();
    }

    private void count(long bytes) {
        Header header = storage.header();
        storage.header(new Header(header.epoch(), header.floor(), header.bytes() + bytes));
    }

    private static long bytes(Bytes key, RegisterState state) {
        return (long) REGISTER_OVERHEAD_BYTES
                + key.length()
                + state.content().value().length();
    }

    private Response list(KeyRange range) {
        List<Response.Key> keys = new ArrayList<>();
        storage.scan(range, pageKeys)
                .forEach((key, register) -> keys.add(new Response.Key(
                        key, register.promised(), register.state().content().isPresent())));
        return new Response.Keys(keys, keys.size() == pageKeys);
    }

    private Response raise(Ballot floor) {
        Header header = storage.header();
        storage.header(new Header(header.epoch(), header.floor().max(floor), header.bytes()));
        return new Response.Done();
    }

    private Response remove(Bytes key, Ballot ballot) {
        storage.get(key)
                .filter(register -> register.accepted().equals(ballot)
                        && !register.promised().isAbove(floor()))
                .ifPresent(register -> {
                    storage.remove(key);
                    count(-bytes(key, register.state()));
                });
        return new Response.Done();
    }
}
