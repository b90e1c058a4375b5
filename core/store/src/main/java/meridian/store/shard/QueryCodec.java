package meridian.store.shard;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.access.Permission;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyBrowser;
import meridian.store.KeyValue;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.Watcher;
import meridian.store.log.Part;
import meridian.store.log.ResultCodec;
import meridian.store.log.ResultCodec.Of;
import meridian.store.log.TransactionCodec;

/** Encoding of queries and their results between nodes. A tag never changes its meaning. */
final class QueryCodec {
    private static final Of<Bytes> KEY = new Of<>(ByteWriter::bytes, ByteReader::bytes);
    private static final Of<KeyValue> PAIR = new Of<>(ResultCodec::writeKeyValue, ResultCodec::readKeyValue);
    private static final Of<KeyRange> RANGE = new Of<>(TransactionCodec::writeRange, TransactionCodec::readRange);
    private static final Of<Optional<Long>> OPTIONAL = ResultCodec.NUMBER.optional();

    private static final Of<Store.RecentRead> READ = new Of<>(
            (out, recent) -> PAIR.list()
                    .write(out, recent.read().keyValues())
                    .varint(recent.read().count())
                    .bool(recent.read().more())
                    .varint(recent.age().toNanos()),
            in -> new Store.RecentRead(
                    new Result.Read(PAIR.list().read(in), in.varint(), in.bool()), Duration.ofNanos(in.varint())));

    private static final Of<WatchEvent> EVENT = new Of<>(
            (out, event) -> PAIR.optional()
                    .write(
                            PAIR.write(out.bool(event.kind() == WatchEvent.Kind.PUT), event.keyValue()),
                            event.previous()),
            in -> new WatchEvent(
                    in.bool() ? WatchEvent.Kind.PUT : WatchEvent.Kind.DELETE,
                    PAIR.read(in),
                    PAIR.optional().read(in)));

    private static final Of<Watcher.Batch> BATCH = new Of<>(
            (out, batch) -> EVENT.list().write(out, batch.events()).varint(batch.revision()),
            in -> new Watcher.Batch(EVENT.list().read(in), in.varint()));

    private static final Of<KeyBrowser.Entry> ENTRY = new Of<>(
            (out, entry) -> PAIR.write(out, entry.keyValue()).varint(entry.size()),
            in -> new KeyBrowser.Entry(PAIR.read(in), in.number()));

    private static final Of<KeyBrowser.Listing> LISTING = new Of<>(
            (out, listing) -> {
                ENTRY.list().write(out, listing.keys());
                KEY.list().write(out, listing.folders());
                OPTIONAL.write(out, listing.count().stream().boxed().findFirst());
                KEY.optional().write(out, listing.next());
            },
            in -> new KeyBrowser.Listing(
                    ENTRY.list().read(in),
                    KEY.list().read(in),
                    OPTIONAL.read(in).map(OptionalLong::of).orElse(OptionalLong.empty()),
                    KEY.optional().read(in)));

    private static final Of<KeyBrowser.History> HISTORY = new Of<>(
            (out, history) -> out.list(
                            history.versions(),
                            past -> ENTRY.write(out, past.entry()).varint(past.ended()))
                    .bool(history.isWhole()),
            in -> new KeyBrowser.History(in.list(() -> new KeyBrowser.Past(ENTRY.read(in), in.varint())), in.bool()));

    private static final Of<Store.LeaseStatus> LEASE_STATUS = new Of<>(
            (out, lease) -> KEY.list()
                    .write(
                            out.u64(lease.id())
                                    .u64(lease.granted().toMillis())
                                    .u64(lease.remaining().toMillis()),
                            lease.keys()),
            in -> new Store.LeaseStatus(
                    in.u64(),
                    Duration.ofMillis(in.u64()),
                    Duration.ofMillis(in.u64()),
                    KEY.list().read(in)));

    private QueryCodec() {}

    @SuppressWarnings("unchecked") // Each case has the query's own result type.
    static <T> Of<T> result(Query<T> query) {
        return (Of<T>)
                switch (query) {
                    case Query.Range _ -> READ;
                    case Query.First _ -> PAIR.list();
                    case Query.Evaluate _ -> ResultCodec.TRANSACTION;
                    case Query.Changes _ -> BATCH;
                    case Query.Browse _ -> LISTING;
                    case Query.Versions _ -> HISTORY;
                    case Query.KeepAlive _ -> ResultCodec.LEASE;
                    case Query.TimeToLive _ -> LEASE_STATUS;
                    case Query.Leases _ -> ResultCodec.NUMBER.list();
                    case Query.MayUse _ -> new Of<Boolean>(ByteWriter::bool, ByteReader::bool);
                    case Query.Describe _ -> new Of<GroupReport>((out, report) -> report.write(out), GroupReport::read);
                    case Query.Median _, Query.RequestMedian _ -> KEY.optional();
                };
    }

    static void write(ByteWriter out, Query<?> query) {
        switch (query) {
            case Query.Range(RangeQuery range) -> TransactionCodec.writeQuery(out.u8(1), range);
            case Query.First(KeyRange range, int limit, long revision, boolean keysOnly) ->
                RANGE.write(out.u8(keysOnly ? 14 : 2), range).varint(limit).varint(revision);
            case Query.Evaluate(Part part) -> part.write(out.u8(3));
            case Query.Changes poll ->
                RANGE.write(out.u8(4), poll.range())
                        .varint(poll.from())
                        .bool(poll.withPrevious())
                        .varint(poll.maxBytes())
                        .varint(poll.until());
            case Query.Browse(KeyBrowser.ListQuery list) -> {
                KEY.optional().write(out.u8(5).bytes(list.prefix()), list.after());
                OPTIONAL.write(out, list.delimiter().map(Byte::toUnsignedLong)).varint(list.limit());
            }
            case Query.Versions(Bytes key, int limit) -> out.u8(6).bytes(key).varint(limit);
            case Query.KeepAlive(long lease) -> out.u8(7).u64(lease);
            case Query.TimeToLive(long lease, boolean withKeys) ->
                out.u8(8).u64(lease).bool(withKeys);
            case Query.Leases() -> out.u8(9);
            case Query.MayUse use ->
                RANGE.write(out.u8(10).text(use.action().name()), use.range()).u64(use.lease());
            case Query.Describe(long closed) -> out.u8(11).varint(closed);
            case Query.Median() -> out.u8(12);
            case Query.RequestMedian() -> out.u8(13);
        }
    }

    static Query<?> read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1 -> new Query.Range(TransactionCodec.readQuery(in));
            case 2, 14 -> new Query.First(RANGE.read(in), in.number(), in.varint(), tag == 14);
            case 3 -> new Query.Evaluate(Part.read(in));
            case 4 -> new Query.Changes(RANGE.read(in), in.varint(), in.bool(), in.number(), in.varint());
            case 5 ->
                new Query.Browse(new KeyBrowser.ListQuery(
                        in.bytes(), KEY.optional().read(in), OPTIONAL.read(in).map(Long::byteValue), in.number()));
            case 6 -> new Query.Versions(in.bytes(), in.number());
            case 7 -> new Query.KeepAlive(in.u64());
            case 8 -> new Query.TimeToLive(in.u64(), in.bool());
            case 9 -> new Query.Leases();
            case 10 -> new Query.MayUse(Permission.Action.valueOf(in.text()), RANGE.read(in), in.u64());
            case 11 -> new Query.Describe(in.varint());
            case 12 -> new Query.Median();
            case 13 -> new Query.RequestMedian();
            default -> throw new ByteReader.Malformed("an unknown query " + tag);
        };
    }
}
