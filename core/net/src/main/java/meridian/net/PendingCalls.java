package meridian.net;

import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A link's pending calls, by number. Owned by the link's event loop. */
final class PendingCalls {
    private final LongObjectMap<Call> calls = new LongObjectHashMap<>();

    void add(Call call) {
        calls.put(call.id(), call);
    }

    Optional<Call> remove(long id) {
        return Optional.ofNullable(calls.remove(id));
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    OptionalLong earliestDeadline() {
        return calls.values().stream().mapToLong(Call::deadlineNanos).reduce((a, b) -> a - b < 0 ? a : b);
    }

    Set<Call> removeOverdue(long nowNanos) {
        Set<Call> overdue = new HashSet<>();
        for (Call call : calls.values()) {
            if (call.isOverdue(nowNanos)) {
                overdue.add(call);
            }
        }
        overdue.forEach(call -> calls.remove(call.id()));
        return overdue;
    }

    List<Call> removeAll() {
        List<Call> all = new ArrayList<>(calls.values());
        calls.clear();
        return all;
    }
}
