package meridian.cache.engine;

import java.util.Optional;
import meridian.component.PendingRestore;

/**
 * Refuses commands while the memory or the disk is full, or a backup is being restored. As in Redis, a persistent cache does
 * not refuse the rest of a script or transaction: half of one could lose a job.
 */
final class Admission {
    private final Cache cache;
    private boolean scriptHasWritten;

    Admission(Cache cache) {
        this.cache = cache;
    }

    Optional<String> refusalOnArrival(Client client, Command command) {
        Persistence persistence = cache.persistence();
        if (persistence.isLoading()
                && (command.is(Command.Flag.READONLY)
                        || command.is(Command.Flag.WRITE)
                        || command.group() == Command.Group.SCRIPTING)) {
            return Optional.of("LOADING " + PendingRestore.MESSAGE);
        }
        return client.queued() != null && persistence.isEnabled() ? refusal(command) : Optional.empty();
    }

    void require(Command command, Call.Frame frame, boolean writes) {
        if (!frame.isClients()) {
            return;
        }
        boolean inScript = frame == Call.Frame.SCRIPT;
        boolean begun = inScript ? scriptHasWritten : frame == Call.Frame.TRANSACTION;
        Optional<String> refusal = refusal(command);
        if (refusal.isPresent() && !(begun && cache.persistence().isEnabled())) {
            throw new CommandError(refusal.get());
        }
        scriptHasWritten = inScript && (scriptHasWritten || writes);
    }

    private Optional<String> refusal(Command command) {
        if (!command.is(Command.Flag.DENYOOM)) {
            return Optional.empty();
        }
        return cache.freeCapacity()
                ? cache.persistence().diskRefusal().map(reason -> "MISCONF " + reason)
                : Optional.of("OOM command not allowed when used memory > 'maxmemory'.");
    }
}
