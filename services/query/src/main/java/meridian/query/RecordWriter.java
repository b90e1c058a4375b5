package meridian.query;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.analysis.QueryWorkerApi;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.component.Topics;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.feed.FeedStore;
import meridian.store.feed.LocalFeedStore;
import org.jspecify.annotations.Nullable;

/**
 * Writes messages or keys as lines of JSON, page by page.
 *
 * @param check is called for each page, and throws to give up
 */
record RecordWriter(Disk.Appender out, Runnable check) {
    private static final int MESSAGE_BYTES_MAX = 2 << 20;
    private static final int REGISTERS_PER_PAGE = 100;
    private static final int MESSAGES_MIN = 100;

    /** Each takes half a second. */
    private static final int EMPTY_READS_MAX = 60;

    /** Writes the requested messages and the last ones of each partition, so that even an empty range has the topic's columns. */
    void writeMessages(Topics topics, String topic, QueryWorkerApi.Export export) {
        Map<Integer, Topics.Range> earlier = new HashMap<>();
        Map<Integer, Topics.Range> last = new HashMap<>();
        topics.ranges(topic, export.sinceMillis()).forEach((partition, range) -> {
            long tail = Math.max(0, range.end() - MESSAGES_MIN);
            long start = Math.max(range.start(), export.offsets().min());
            long end = Math.min(range.end() - 1, export.offsets().max()) + 1;
            if (start < end && export.partitions().contains(partition)) {
                if (end < tail) {
                    earlier.put(partition, new Topics.Range(start, end));
                } else {
                    tail = Math.min(start, tail);
                }
            }
            last.put(partition, new Topics.Range(tail, range.end()));
        });
        writeRanges(topics, topic, earlier);
        writeRanges(topics, topic, last);
    }

    private void writeRanges(Topics topics, String topic, Map<Integer, Topics.Range> ranges) {
        Map<Integer, Topics.Range> remaining = ranges;
        for (int empty = 0; !remaining.isEmpty(); ) {
            Topics.Page page = topics.read(new Topics.Read(topic, remaining, "", MESSAGE_BYTES_MAX));
            write(page.messages().stream().map(RecordWriter::message));
            empty = page.remaining().equals(remaining) ? empty + 1 : 0;
            if (empty > EMPTY_READS_MAX) {
                throw new Refusal(
                        UNAVAILABLE,
                        "The partitions " + remaining.keySet() + " of topic \"" + topic + "\" are unavailable.");
            }
            remaining = page.remaining();
        }
    }

    private static JsonNode message(Topics.Message message) {
        ObjectNode line = Json.object()
                .put("_key", message.key())
                .put("_value", message.value())
                .put("_timestamp", timestamp(message.timestamp()))
                .put("_partition", message.partition())
                .put("_offset", message.offset());
        message.headers().forEach(line.putObject("_headers")::put);
        return line;
    }

    /** A producer can set any number, while DuckDB reads years of four digits. */
    private static @Nullable String timestamp(long millis) {
        String text = Instant.ofEpochMilli(millis).toString();
        return millis < 0 || text.startsWith("+") ? null : text;
    }

    /** At one revision, if the space has a log. */
    void writeKeys(Store store, KeyRange range) throws InterruptedException, ExecutionException {
        FeedStore.Page page = read(store, range, 0);
        write(page.changes().stream().map(RecordWriter::key));
        while (page.incomplete()) {
            page = read(store, new KeyRange(page.changes().getLast().key().successor(), range.end()), page.revision());
            write(page.changes().stream().map(RecordWriter::key));
        }
    }

    private static FeedStore.Page read(Store store, KeyRange range, long revision)
            throws InterruptedException, ExecutionException {
        if (store.hasLog()) {
            return new LocalFeedStore(store).read(new FeedStore.Query("", FeedStore.Kind.BY_KEY, range, revision));
        }
        Result.Read read = StoreReplies.await(store.read(RangeQuery.of(range).withLimit(REGISTERS_PER_PAGE)))
                .value();
        return new FeedStore.Page(
                read.keyValues().stream()
                        .map(each -> new FeedStore.Change(each.key(), each.value(), each.modRevision()))
                        .toList(),
                0,
                read.more());
    }

    private static JsonNode key(FeedStore.Change key) {
        return Json.object()
                .put("_key", key.key().toUtf8())
                .put("_value", Objects.requireNonNull(key.value()).toUtf8())
                .put("_revision", key.revision());
    }

    private void write(Stream<JsonNode> lines) {
        check.run();
        out.write(Bytes.utf8(lines.map(line -> line + "\n").collect(Collectors.joining()))
                .array());
    }
}
