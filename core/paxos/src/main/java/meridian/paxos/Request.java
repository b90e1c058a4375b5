package meridian.paxos;

import meridian.base.Bytes;
import meridian.base.KeyRange;

/** A message from a proposer to an acceptor. It may be late, lost or repeated. */
public sealed interface Request {
    record Read(Bytes key) implements Request {}

    record Prepare(Bytes key, Ballot ballot) implements Request {}

    /** @param next is promised with it, which spares the next write its first phase */
    record Accept(Bytes key, Ballot ballot, RegisterState state, Ballot next) implements Request {}

    /** Asks for the first page of the keys in a range. */
    record ListKeys(KeyRange range) implements Request {}

    record RaiseFloor(Ballot floor) implements Request {}

    /** @param ballot at which all acceptors have its tombstone */
    record Remove(Bytes key, Ballot ballot) implements Request {}

    /** A request with its epoch and target. */
    record Envelope(long epoch, AcceptorId to, Request request) {}
}
