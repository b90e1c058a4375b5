package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Scatter-gather: runs a task for all items in parallel, and continues when the last has finished. */
final class Gather {
    private Gather() {}

    /** @param then receives the results in completion order */
    static <T, R> void all(List<T> items, BiConsumer<T, Consumer<R>> task, Consumer<List<R>> then) {
        List<R> results = new ArrayList<>();
        if (items.isEmpty()) {
            then.accept(results);
        }
        items.forEach(item -> task.accept(item, result -> {
            results.add(result);
            if (results.size() == items.size()) {
                then.accept(results);
            }
        }));
    }
}
