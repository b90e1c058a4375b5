package meridian.files.meta;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Timestamp;
import meridian.cluster.Table;
import meridian.files.chunk.BlobId;
import meridian.files.chunk.Uid;
import meridian.store.KeyValue;
import meridian.store.Operation;

/**
 * Durable queues of changes: for each node the blobs that it has to check, and for each bucket the changes of its usage. A transaction
 * appends by writing the queue's prefix. The commit turns all appends to a queue into one new row, so appends never conflict.
 */
public record Queues(MetaStore meta) {
    /** They are next to the buckets' rows, whose shard takes part in each write anyway. */
    private static final Bytes ALL = Bytes.utf8("a/");

    private static final String BLOBS = "a/n/";
    private static final String USAGE = "a/u/";
    private static final int PAGE = 100;
    private static final int PAGES_PER_UPDATE = 50;

    /** A node that seems to have left may only have joined recently. */
    private static final Duration UNKNOWN_NODE_MAX = Duration.ofHours(1);

    static boolean isAppend(Operation step) {
        return step instanceof Operation.Put put && put.key().startsWith(ALL);
    }

    static List<Operation> toRows(List<Operation> steps, Uid id) {
        List<Operation> rows = new ArrayList<>();
        Map<Bytes, ByteWriter> appended = new TreeMap<>();
        for (Operation step : steps) {
            if (step instanceof Operation.Put put && isAppend(put)) {
                appended.computeIfAbsent(put.key(), _ -> RowFormat.writer())
                        .raw(put.value().array());
            } else {
                rows.add(step);
            }
        }
        appended.forEach((queue, entries) ->
                rows.add(Operation.Put.of(queue.concat(Bytes.utf8(id.toString())), entries.toBytes())));
        return rows;
    }

    /** Tells the nodes that the row of a blob was written, replaced or deleted. */
    public static void announce(Table.Txn txn, BlobId blob, List<NodeId> nodes) {
        Bytes entry = blob.write(new ByteWriter(1 << 6)).toBytes();
        nodes.forEach(node -> txn.put(Bytes.utf8(BLOBS + node.name() + "/"), entry));
    }

    /** Announces parts of one body with a single entry for each node, since there can be 10,000. */
    static void announce(Table.Txn txn, List<BodyPart> parts) {
        if (!parts.isEmpty()) {
            BlobId first = parts.getFirst().blob().id();
            announce(
                    txn,
                    parts.size() == 1 ? first : BlobId.allOf(first.body()),
                    parts.stream()
                            .flatMap(part -> part.blob().nodes().stream())
                            .distinct()
                            .toList());
        }
    }

    static void count(Table.Txn txn, String bucket, long objects, long bytes) {
        if (objects != 0 || bytes != 0) {
            txn.put(
                    usage(bucket).start(),
                    new ByteWriter(2 * Long.BYTES).u64(objects).u64(bytes).toBytes());
        }
    }

    static KeyRange usage(String bucket) {
        return Tables.below(USAGE + bucket + "/");
    }

    /** Passes a node's queue to a consumer, which must store the entries durably, and deletes them. */
    public void drain(NodeId node, Consumer<List<BlobId>> consumer) {
        meta.all(Tables.below(BLOBS + node.name() + "/"))
                .gather(Gatherers.windowFixed(PAGE))
                .forEach(rows -> {
                    consumer.accept(entries(rows, BlobId::read));
                    delete(rows);
                });
    }

    /** Deletes the queues of nodes that have left the cluster. */
    public void retain(Set<NodeId> members, Instant now) {
        meta.names(BLOBS)
                .filter(name -> !members.contains(new NodeId(name)))
                .flatMap(name -> meta.scan(Tables.below(BLOBS + name + "/"), 1).stream()
                        .filter(oldest -> new Timestamp(oldest.modRevision()).unixMillis()
                                < now.minus(UNKNOWN_NODE_MAX).toEpochMilli())
                        .flatMap(_ -> meta.all(Tables.below(BLOBS + name + "/"))))
                .gather(Gatherers.windowFixed(PAGE))
                .forEach(this::delete);
    }

    private void delete(List<KeyValue> rows) {
        meta.update(txn -> rows.forEach(row -> txn.delete(row.key())));
    }

    /** Adds each queued change of usage to its bucket's row, exactly once. */
    public void applyUsage() {
        meta.names(USAGE).forEach(bucket -> {
            // Each page continues after the previous one, because a scan has to skip the rows that were deleted.
            Optional<KeyRange> rest = Optional.of(usage(bucket));
            for (int page = 1; rest.isPresent(); page++) {
                rest = applyUsage(bucket, rest.get(), page % PAGES_PER_UPDATE == 0);
            }
        });
    }

    /** A write of the bucket's row makes the uploads in flight repeat their commit, so most pages are only replaced by their sum. */
    private Optional<KeyRange> applyUsage(String name, KeyRange rest, boolean update) {
        meta.catchUp();
        return meta.transact(txn -> {
            List<KeyValue> rows = meta.scan(rest, PAGE);
            rows.forEach(row -> txn.delete(txn.unchanged(row).key()));
            Bucket.Usage sum = entries(rows, in -> new Bucket.Usage(in.u64(), in.u64())).stream()
                    .reduce(Bucket.Usage.NONE, Bucket.Usage::plus);
            if (rows.size() == PAGE && !update) {
                count(txn, name, sum.objects(), sum.bytes());
            } else {
                txn.get(Tables.bucket(name))
                        .map(Bucket::of)
                        .ifPresent(bucket -> txn.put(
                                Tables.bucket(name),
                                bucket.with(bucket.usage().plus(sum)).encode()));
            }
            return Optional.of(rows)
                    .filter(page -> page.size() == PAGE)
                    .map(page -> new KeyRange(page.getLast().key().successor(), rest.end()));
        });
    }

    private static <T> List<T> entries(List<KeyValue> rows, Function<ByteReader, T> read) {
        List<T> entries = new ArrayList<>();
        for (KeyValue row : rows) {
            for (ByteReader in = RowFormat.reader(row); in.hasMore(); ) {
                entries.add(read.apply(in));
            }
        }
        return entries;
    }
}
