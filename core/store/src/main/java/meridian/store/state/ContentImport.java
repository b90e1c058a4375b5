package meridian.store.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.access.AccessChange;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.store.KeyValue;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;

/** Imports content into an empty store that has no log yet. The same content yields the same state. */
public final class ContentImport implements ContentSink {
    private static final long TERM = 1;
    private static final long BATCH_BYTES = 1 << 20;
    private static final int CHANGE_OVERHEAD = 64;

    private final StoreMachine machine;
    private final List<WatchEvent> waiting = new ArrayList<>();
    private long waitingBytes;
    private long revision;

    public ContentImport(StoreMachine machine) {
        this.machine = machine;
    }

    /** The content is inconsistent. */
    public static final class Contradiction extends RuntimeException {
        Contradiction(String message) {
            super(message);
        }
    }

    @Override
    public void access(AccessChange change) {
        run(new StoreCommand.ChangeAccess(change));
    }

    @Override
    public void lease(Store.Lease lease) {
        run(new StoreCommand.GrantLease(lease.id(), lease.timeToLive().toSeconds()));
    }

    private void run(StoreCommand command) {
        Entry entry = new Entry(next(), Timestamp.ZERO, List.of(Command.sessionless(StoreCodec.encode(command))));
        ResultCodec.Of<?> codec = command instanceof StoreCommand.GrantLease ? ResultCodec.LEASE : ResultCodec.NUMBER;
        if (codec.decode(machine.apply(entry).getFirst())
                instanceof CommandResult.Given<?>(Reply.Refused<?>(var error))) {
            throw new Contradiction(command + " is refused: " + error);
        }
    }

    private Position next() {
        return new Position(TERM, machine.applied().index() + 1);
    }

    @Override
    public void change(WatchEvent.Kind kind, KeyValue keyValue) {
        if (keyValue.modRevision() < Math.max(revision, 2)) {
            throw new Contradiction(
                    "a change at revision " + keyValue.modRevision() + " comes after revision " + revision);
        }
        if (waitingBytes > BATCH_BYTES) {
            write();
        }
        revision = keyValue.modRevision();
        waiting.add(new WatchEvent(kind, keyValue, Optional.empty()));
        waitingBytes += CHANGE_OVERHEAD
                + keyValue.key().length()
                + (long) keyValue.value().length();
    }

    private void write() {
        machine.load(next(), waiting);
        waiting.clear();
        waitingBytes = 0;
    }

    @Override
    public void finish(long compactedRevision) {
        if (!waiting.isEmpty()) {
            write();
        }
        // A version that does not support this content must not join the new cluster.
        run(new StoreCommand.RaiseFeatureLevel(machine.newestFeatureLevel()));
        if (compactedRevision > 0) {
            run(new StoreCommand.Compact(compactedRevision));
        }
    }
}
