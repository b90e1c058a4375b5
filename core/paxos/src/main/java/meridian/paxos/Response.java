package meridian.paxos;

import java.util.List;
import meridian.base.Bytes;

/** An acceptor's response, sent once the state that it depends on is durable. */
public sealed interface Response {
    /** The register's accepted state. In response to a prepare, this is also the promise. */
    record Found(Ballot accepted, RegisterState state) implements Response {}

    record Done() implements Response {}

    record Keys(List<Key> keys, boolean more) implements Response {}

    record Key(Bytes key, Ballot promised, boolean present) {}

    /** The acceptor refuses, because it has promised a higher ballot. */
    record Conflict(Ballot promised, Ballot floor) implements Response {}

    /** No response arrived, or one from a later epoch or another incarnation. */
    record Unavailable() implements Response {}
}
