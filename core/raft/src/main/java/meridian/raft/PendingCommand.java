package meridian.raft;

import java.util.concurrent.CompletableFuture;
import meridian.base.Outcome;

/**
 * A command that waits for its outcome.
 *
 * @param fromHere whether it was submitted on this node; otherwise it was forwarded here as the leader, and is not
 *     forwarded again
 */
record PendingCommand(Command command, boolean fromHere, CompletableFuture<Outcome<Replicator.Applied>> outcome) {
    PendingCommand(Command command, boolean fromHere) {
        this(command, fromHere, new CompletableFuture<>());
    }

    int bytes() {
        return command.body().length() + Codec.COMMAND_OVERHEAD;
    }
}
