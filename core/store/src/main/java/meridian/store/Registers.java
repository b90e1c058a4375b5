package meridian.store;

import java.util.concurrent.CompletableFuture;
import meridian.access.Access;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.paxos.Change;
import meridian.paxos.Content;
import meridian.paxos.Proposer;

/** A node's proposer, for any thread. */
public interface Registers {
    CompletableFuture<Outcome<Change.Applied>> change(Bytes key, Change change);

    CompletableFuture<Outcome<Content>> read(Bytes key);

    CompletableFuture<Outcome<Proposer.Page>> list(KeyRange range);

    /** Users, with the permissions on these keys, as this node knows them. */
    Access access();

    /** Size of keys and values, as last reported by an acceptor. */
    long bytes();

    /** Whether a quorum responded to the last probe. */
    boolean hasQuorum();
}
