package meridian.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.base.KeyRange;
import meridian.component.KeyJson;
import meridian.console.ServerEvent;
import meridian.server.HttpStream;
import meridian.server.Json;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;

/** Streams key events to a page while it is open. */
record KeyEvents(Store store, KeyRange range) {
    private static final Duration TICK = Duration.ofSeconds(15);
    private static final int BATCH_BYTES = 256 << 10;

    /** More events per batch would be unreadable; the page gets only a count of the rest. */
    private static final int BATCH_SHOWN_MAX = 50;

    void report(HttpStream.Reader reader) throws InterruptedException {
        Semaphore news = new Semaphore(0);
        try (Watcher watcher = store.watch(new WatchQuery(range, 0, true, true, false), _ -> news.release())) {
            reader.send(ServerEvent.TICK);
            while (watcher.ending().isEmpty()) {
                List<WatchEvent> events = watcher.poll(BATCH_BYTES).events();
                for (WatchEvent event : events.subList(0, Math.min(events.size(), BATCH_SHOWN_MAX))) {
                    reader.send(ServerEvent.of("change", describe(event)));
                }
                if (events.size() > BATCH_SHOWN_MAX) {
                    reader.send(ServerEvent.of("skipped", Json.object().put("count", events.size() - BATCH_SHOWN_MAX)));
                }
                if (events.isEmpty() && !news.tryAcquire(TICK.toMillis(), TimeUnit.MILLISECONDS)) {
                    reader.send(ServerEvent.TICK);
                }
            }
        }
    }

    private static ObjectNode describe(WatchEvent event) {
        KeyValue keyValue = event.keyValue();
        return KeyJson.putKey(Json.object(), keyValue.key())
                .put("type", event.kind().name().toLowerCase(Locale.ROOT))
                .put("modRevision", Long.toString(event.revision()))
                .put("size", keyValue.value().length())
                .put("preview", KeyJson.preview(keyValue.value()));
    }
}
