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

    /** Returns the users and their permissions on these keys, as this node knows them. */
    Access access();

    /** Returns the size of all keys and values, as an acceptor last reported it. */
    long bytes();

    /** Returns whether a quorum responded to the last probe. */
    boolean hasQuorum();
}
