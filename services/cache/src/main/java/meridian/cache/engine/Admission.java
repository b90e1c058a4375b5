package meridian.cache.engine;

import java.util.Optional;
import meridian.access.Caller;
import meridian.component.PendingRestore;

/**
 * Refuses commands while the memory or the disk is full, or a backup is being restored. As in Redis, a persistent cache does
 * not refuse the rest of a script or transaction: half of one could lose a job. That ends at {@link Cache#isFarOverLimit}, where
 * a script is rolled back and the rest of a transaction is refused.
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
        return client.queued() != null && persistence.isEnabled() ? refusal(client, command) : Optional.empty();
    }

    void require(Client client, Command command, Call.Frame frame, boolean writes) {
        if (!frame.isClients()) {
            return;
        }
        boolean inScript = frame == Call.Frame.SCRIPT;
        Optional<String> refusal = refusal(client, command);
        if (refusal.isPresent() && !mayFinish(frame)) {
            throw new CommandError(refusal.get());
        }
        scriptHasWritten = inScript && (scriptHasWritten || writes);
    }

    private boolean mayFinish(Call.Frame frame) {
        if (!cache.persistence().isEnabled()) {
            return false;
        }
        return frame == Call.Frame.SCRIPT
                ? scriptHasWritten
                : frame == Call.Frame.TRANSACTION && !cache.isFarOverLimit();
    }

    private Optional<String> refusal(Client client, Command command) {
        if (!command.is(Command.Flag.DENYOOM)) {
            return Optional.empty();
        }
        // The node only moves keys from one cache to another, which needs no further memory.
        return cache.freeCapacity() || client.caller() instanceof Caller.Node
                ? cache.persistence().diskRefusal().map(reason -> "MISCONF " + reason)
                : Optional.of("OOM command not allowed when used memory > 'maxmemory'.");
    }
}
