package meridian.paxos;

/**
 * One acceptor's state for one key.
 *
 * @param accepted {@link Ballot#NONE} if it has only promised. A tombstone has a ballot like any value
 */
public record Register(Ballot promised, Ballot accepted, RegisterState state) {}
