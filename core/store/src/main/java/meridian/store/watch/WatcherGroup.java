package meridian.store.watch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import meridian.store.EventFilter;
import meridian.store.WatchEvent;

/** Watchers with the same range and filter, which share segments. Confined to the hub's thread. */
final class WatcherGroup {
    private final EventFilter filter;
    private final Set<RangeWatcher> watchers = new LinkedHashSet<>();
    private List<WatchEvent> gathered = new ArrayList<>();

    WatcherGroup(EventFilter filter) {
        this.filter = filter;
    }

    EventFilter filter() {
        return filter;
    }

    Set<RangeWatcher> watchers() {
        return watchers;
    }

    /** Collects the event if it matches; true if it is the first one since {@link #segment}. */
    boolean gather(WatchEvent event) {
        if (!filter.passes(event)) {
            return false;
        }
        gathered.add(filter.trim(event));
        return gathered.size() == 1;
    }

    /** The collected events. */
    Segment segment(long revision) {
        Segment segment = new Segment(List.copyOf(gathered), revision);
        gathered = new ArrayList<>();
        return segment;
    }
}
