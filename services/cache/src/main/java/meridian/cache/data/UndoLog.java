package meridian.cache.data;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Makes a script atomic. While one runs, each change of the data records its inverse here, and effects that cannot be undone,
 * such as replication and published messages, wait for the commit. Outside a script nothing is recorded or deferred.
 */
public final class UndoLog {
    private static final ScopedValue<UndoLog> CURRENT = ScopedValue.newInstance();

    private final List<Runnable> inverses = new ArrayList<>();
    private final List<Runnable> deferred = new ArrayList<>();

    private UndoLog() {}

    /** Commits if the work returns, and rolls back if it throws. */
    public static void atomically(Runnable work) {
        UndoLog log = new UndoLog();
        List<Runnable> outcome = log.inverses.reversed();
        try {
            ScopedValue.where(CURRENT, log).run(work);
            outcome = log.deferred;
        } finally {
            outcome.forEach(Runnable::run);
        }
    }

    /** For callers that have to copy something to build the inverse. */
    public static boolean isRecording() {
        return CURRENT.isBound();
    }

    public static void onRollback(Runnable inverse) {
        if (isRecording()) {
            CURRENT.get().inverses.add(inverse);
        }
    }

    /** Outside a script it runs at once. */
    public static void onCommit(Runnable effect) {
        if (isRecording()) {
            CURRENT.get().deferred.add(effect);
        } else {
            effect.run();
        }
    }

    /** Call it before an entry of the map changes. */
    static <K, V> void save(Map<K, V> map, K key) {
        if (isRecording()) {
            V old = map.get(key);
            onRollback(() -> map.compute(key, (_, _) -> old));
        }
    }
}
