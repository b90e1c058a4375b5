package meridian.registry.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Snapshot;
import meridian.registry.catalog.Stored;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.Command;
import meridian.registry.write.Edit;
import meridian.registry.write.SessionCommand;
import meridian.store.Transaction;

/** Evaluates writes one after another, for one transaction of the store. */
final class WriteBatch {
    private static final long WRITE_BYTES_MAX = 1 << 20;

    /** With one more write it still fits into a request of the store. */
    private static final long FULL_BYTES = 256 << 10;

    private final long firstIndex;
    private final long memoryMax;
    private final Optional<String> diskRefusal;
    private final SortedSet<Bytes> changed = new TreeSet<>();
    private Catalog catalog;
    private long index;
    private long bytes;

    WriteBatch(Snapshot base, long memoryMax, Optional<String> diskRefusal) {
        this.firstIndex = base.index();
        this.index = base.index();
        this.catalog = base.catalog();
        this.memoryMax = memoryMax;
        this.diskRefusal = diskRefusal;
    }

    WriteResult add(List<Command> commands, Permissions permissions) {
        Edit edit = new Edit(catalog, index + 1, permissions, catalog.weight() > memoryMax);
        List<WriteResult.StepError> errors = new ArrayList<>();
        for (int step = 0; step < commands.size(); step++) {
            try {
                commands.get(step).apply(edit);
            } catch (RegistryException e) {
                errors.add(new WriteResult.StepError(step, e.status(), e.getMessage()));
            }
        }
        if (!errors.isEmpty()) {
            return new WriteResult(index, List.of(), errors);
        }
        long cost = RowStore.cost(RowStore.steps(edit.changed(), edit.catalog()));
        if (cost > WRITE_BYTES_MAX) {
            return WriteResult.failed(
                    RegistryException.tooLarge("The write is too large: it exceeds " + WRITE_BYTES_MAX + " bytes."));
        }
        Optional<String> refusal = edit.catalog().weight() > memoryMax
                ? Optional.of("The registry is full: raise registry.memory")
                : diskRefusal;
        if (refusal.isPresent()
                && edit.catalog().weight() >= catalog.weight()
                && cost > 0
                && !isEssential(commands, permissions)) {
            return WriteResult.failed(RegistryException.failed(refusal.get() + "."));
        }
        catalog = edit.catalog();
        changed.addAll(edit.changed());
        index += cost > 0 ? 1 : 0;
        bytes += cost + edit.results().stream().mapToLong(Stored::bytes).sum();
        return new WriteResult(index, edit.results(), List.of());
    }

    /** A full registry must still report failures and release locks. */
    private static boolean isEssential(List<Command> commands, Permissions permissions) {
        return permissions.caller() instanceof Caller.Node
                || commands.stream()
                        .allMatch(each -> each instanceof CatalogCommand.SetStatus
                                || each instanceof SessionCommand.DestroySession);
    }

    boolean isFull() {
        return bytes >= FULL_BYTES;
    }

    long index() {
        return index;
    }

    Transaction transaction() {
        return RowStore.transaction(firstIndex, index, RowStore.steps(changed, catalog));
    }
}
