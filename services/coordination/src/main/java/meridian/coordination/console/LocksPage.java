package meridian.coordination.console;

import static meridian.server.Refusal.Code.BUSY;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.Timestamp;
import meridian.component.KeyJson;
import meridian.coordination.QueueOverview;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.store.Store;

/**
 * Console page for locks, elections and other recipes, with their holders and waiters. Finding them takes one query per
 * session, so only one scan runs at a time.
 */
public final class LocksPage {
    /** Only the first waiters are shown. */
    private static final int WAITERS_SHOWN_MAX = 10;

    private static final int HOLDERS_SHOWN_MAX = 100;
    private static final long TIMEOUT_SECONDS = 5;

    private final Store store;
    private final Semaphore turn = new Semaphore(1);

    public LocksPage(Store store) {
        this.store = store;
    }

    public AdminResponse list(AdminRequest question, Caller caller) {
        if (!Refusal.unlessStopping(() -> turn.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS))) {
            throw new Refusal(BUSY, "Another scan of the locks is running: try again in a moment.");
        }
        try {
            return page(question, caller);
        } finally {
            turn.release();
        }
    }

    private AdminResponse page(AdminRequest question, Caller caller) {
        Bytes prefix = Bytes.utf8(question.parameter("prefix").orElse(""));
        int limit = KeyJson.limit(question);
        QueueOverview overview = QueueOverview.read(store.as(caller));
        NavigableSet<Bytes> left = KeyJson.after(question)
                .map(after -> overview.names().tailSet(after, false))
                .orElseGet(overview::names);
        List<Bytes> wanted = left.stream()
                .filter(name -> name.startsWith(prefix))
                .limit(limit + 1L)
                .toList();
        ObjectNode page = Json.object();
        ArrayNode locks = page.putArray("locks");
        List<Bytes> shown = wanted.subList(0, Math.min(limit, wanted.size()));
        shown.forEach(name -> overview.queue(name).ifPresent(queue -> locks.add(describe(queue))));
        if (wanted.size() > limit) {
            page.put("next", KeyJson.cursor(shown.getLast()));
        }
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static ObjectNode describe(QueueOverview.Queue queue) {
        ObjectNode json = Json.object()
                .put("name", queue.name().toUtf8())
                .put("kind", queue.kind().name().toLowerCase(Locale.ROOT))
                .put("held", queue.holders().size())
                .put("waiting", queue.waiters().size());
        ArrayNode holders = json.putArray("holders");
        queue.holders().stream().limit(HOLDERS_SHOWN_MAX).forEach(entry -> holders.add(describe(entry)));
        ArrayNode waiters = json.putArray("waiters");
        queue.waiters().stream().limit(WAITERS_SHOWN_MAX).forEach(entry -> waiters.add(describe(entry)));
        return json;
    }

    private static ObjectNode describe(QueueOverview.Entry entry) {
        ObjectNode json = KeyJson.putKey(Json.object(), entry.keyValue().key())
                .put("value", KeyJson.preview(entry.keyValue().value()))
                .put("since", new Timestamp(entry.keyValue().createRevision()).unixMillis())
                .put("lease", Long.toHexString(entry.keyValue().lease()));
        entry.remaining()
                .ifPresent(lease -> json.put("ttl", lease.granted().toMillis())
                        .put("left", lease.remaining().toMillis()));
        return json;
    }
}
