package meridian.cache.persistence;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import meridian.base.Randomness;

/** What a persistent shard needs from its node. {@link #execute} runs a task on the shard's thread. */
interface ShardHost extends Executor {
    String self();

    Randomness randomness();

    /** As {@link #execute}, after the time for which writes are batched. */
    void linger(Runnable task);

    /** Runs file I/O on another thread. */
    void runBlocking(Runnable task);

    /** Calls the same shard on another node. */
    CompletableFuture<byte[]> call(String node, byte[] message);

    /** A linearizable read. */
    CompletableFuture<Quorum> readQuorum();

    /** An atomic update. Returns the new value; after a failure the outcome is unknown. */
    CompletableFuture<Quorum> updateQuorum(UnaryOperator<Quorum> change);

    boolean hasDiskSpace(long bytes);

    Optional<String> diskRefusal();

    boolean isRestoring();

    /** Reports that this node's file is corrupt or missing, so that the copy has no vote until a full sync. */
    default void damaged(String reason) {}

    /** Ends that report, if there is one. */
    default void whole() {}

    /** Stops the node. */
    void fail(String what, Throwable cause);
}
