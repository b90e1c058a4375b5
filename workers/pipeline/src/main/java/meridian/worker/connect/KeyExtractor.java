package meridian.worker.connect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.Timestamp;
import meridian.pipeline.Source;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import org.jspecify.annotations.Nullable;

/** Reads keys of the store at one revision, and then their changes. The position is the revision. */
record KeyExtractor(String name, Source source, NodeClient node) implements Extractor {
    @Override
    public void run(Staging staging) {
        long revision = staging.position().map(Long::valueOf).orElseGet(() -> copyPages(staging, 0, true));
        staging.commit(Long.toString(revision));
        while (!source.isBounded()) {
            long requested = Machine.clock().unixMillis();
            WorkerApi.KeyPage page = copy(staging, revision, null, false);
            if (page.incomplete()) {
                throw PipelineException.positionLost("The changes after revision " + revision + " have been compacted");
            }
            revision = page.isNextLarge() ? copyPages(staging, page.revision() + 1, false) : page.revision();
            staging.commit(Long.toString(revision));
            // A revision is a timestamp.
            staging.caughtUp(
                    page.changes().isEmpty() && !page.isNextLarge() ? requested : new Timestamp(revision).unixMillis());
        }
    }

    private long copyPages(Staging staging, long revision, boolean isSnapshot) {
        WorkerApi.KeyPage page = copy(staging, revision, Bytes.EMPTY, isSnapshot);
        while (page.incomplete()) {
            page = copy(staging, page.revision(), page.changes().getLast().key().successor(), isSnapshot);
        }
        return page.revision();
    }

    private WorkerApi.KeyPage copy(Staging staging, long revision, @Nullable Bytes from, boolean isSnapshot) {
        WorkerApi.KeyPage page =
                node.call(WorkerApi.READ_KEYS, new WorkerApi.KeyQuery(name, revision, from, isSnapshot));
        for (WorkerApi.KeyChange change : page.changes()) {
            staging.add(record(change).retain(source.columns().keySet()), change.value() == null);
        }
        return page;
    }

    static ObjectNode record(WorkerApi.KeyChange change) {
        return (change.value() == null
                        ? JSON.createObjectNode()
                        : fields(change.value().toUtf8()))
                .put("key", change.key().toUtf8())
                .put("revision", change.revision());
    }

    private static ObjectNode fields(String value) {
        ObjectNode record = JSON.createObjectNode().put("value", value);
        try {
            return JSON.readTree(value) instanceof ObjectNode fields ? record.setAll(fields) : record;
        } catch (JsonProcessingException _) {
            return record;
        }
    }
}
