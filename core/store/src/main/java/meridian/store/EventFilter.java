package meridian.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A watcher's event filter. */
public record EventFilter(boolean withPuts, boolean withDeletes, boolean withPrevious) {
    public static EventFilter of(WatchQuery query) {
        return new EventFilter(query.withPuts(), query.withDeletes(), query.withPrevious());
    }

    public boolean passes(WatchEvent event) {
        return switch (event.kind()) {
            case PUT -> withPuts;
            case DELETE -> withDeletes;
        };
    }

    /** The event as delivered. */
    public WatchEvent trim(WatchEvent event) {
        return withPrevious || event.previous().isEmpty()
                ? event
                : new WatchEvent(event.kind(), event.keyValue(), Optional.empty());
    }

    public List<WatchEvent> apply(List<WatchEvent> events) {
        if (withPuts && withDeletes && withPrevious) {
            return events;
        }
        List<WatchEvent> passed = new ArrayList<>(events.size());
        for (WatchEvent event : events) {
            if (passes(event)) {
                passed.add(trim(event));
            }
        }
        return passed;
    }
}
