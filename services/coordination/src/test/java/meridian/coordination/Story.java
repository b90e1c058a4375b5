package meridian.coordination;

import static meridian.coordination.CoordinationFixture.bytes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.coordination.RecipeNotes.Reported;
import meridian.store.KeyValue;
import meridian.store.WatchEvent;

/** A hand-written key history for testing the checkers. */
final class Story {
    private final List<WatchEvent> events = new ArrayList<>();
    private final Map<String, Long> created = new HashMap<>();

    void put(long revision, String key, String value) {
        long since = created.computeIfAbsent(key, _ -> revision);
        report(WatchEvent.Kind.PUT, new KeyValue(bytes(key), bytes(value), since, revision, 1, 0));
    }

    void delete(long revision, String key) {
        created.remove(key);
        report(WatchEvent.Kind.DELETE, new KeyValue(bytes(key), Bytes.EMPTY, 0, revision, 0, 0));
    }

    private void report(WatchEvent.Kind kind, KeyValue keyValue) {
        events.add(new WatchEvent(kind, keyValue, Optional.empty()));
    }

    Past past() {
        return new Past(events);
    }

    static Reported alone(String key, long fence, long header) {
        return new Reported(bytes(key), fence, false, 0, header);
    }

    static Reported shared(String key, long fence, long header) {
        return new Reported(bytes(key), fence, true, 0, header);
    }

    static Reported permits(String key, long fence, int permits, long header) {
        return new Reported(bytes(key), fence, false, permits, header);
    }
}
