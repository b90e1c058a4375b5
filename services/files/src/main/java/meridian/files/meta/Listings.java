package meridian.files.meta;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.s3.ObjectName;
import meridian.store.KeyValue;

/**
 * Listings in byte order. A page costs the same anywhere in a bucket: keys under a common prefix are skipped by a seek.
 */
public record Listings(MetaStore meta) {
    /** @param after a key or a common prefix; empty for the first page */
    public record Query(ObjectName prefix, String delimiter, String after) {
        public static Query all(String bucket) {
            return new Query(new ObjectName(bucket, ""), "", "");
        }

        Optional<String> commonPrefix(String key) {
            int at = delimiter.isEmpty() || !key.startsWith(prefix.key())
                    ? -1
                    : key.indexOf(delimiter, prefix.key().length());
            return at < 0 ? Optional.empty() : Optional.of(key.substring(0, at + delimiter.length()));
        }
    }

    /** @param value empty for a common prefix */
    public record Item<T>(String key, Optional<T> value) {}

    public record Versioned(ObjectVersion version, boolean latest) {}

    public Stream<Item<ObjectVersion>> objects(Query query) {
        return newest(query, version -> !version.isMarker());
    }

    public Stream<Item<ObjectVersion>> newest(Query query, Predicate<ObjectVersion> wanted) {
        return new Walk<>(
                        meta,
                        Tables.objects(query.prefix.bucket()),
                        query,
                        "\1",
                        row -> Optional.of(ObjectVersion.of(row)).filter(wanted))
                .stream();
    }

    /** @param afterId upload id marker within the marker key; empty to skip all its uploads */
    public Stream<Item<Upload>> uploads(Query query, String afterId) {
        return new Walk<>(
                        meta,
                        Tables.uploads(query.prefix.bucket()),
                        query,
                        afterId.isEmpty() ? "\1" : "\0" + afterId + "\0",
                        row -> Optional.of(Upload.of(row)))
                .stream();
    }

    /** @param afterId version id marker within the marker key; empty to skip all its versions */
    public Stream<Item<Versioned>> versions(Query query, String afterId) {
        long before = afterId.isEmpty() ? 0 : time(query.prefix.with(query.after), afterId);
        return new Walk<>(
                        meta,
                        Tables.objects(query.prefix.bucket()),
                        query,
                        "",
                        row -> Optional.of(ObjectVersion.of(row)))
                .stream().flatMap(item -> {
                    if (item.value.isEmpty()) {
                        return Stream.of(new Item<>(item.key, Optional.empty()));
                    }
                    ObjectVersion newest = item.value.get();
                    long bound = item.key.equals(query.after) ? before : Long.MAX_VALUE;
                    return Stream.concat(
                                    Stream.of(newest).filter(each -> each.time() < bound),
                                    older(query.prefix.with(item.key), Math.min(bound, newest.time())))
                            .map(each -> new Item<>(item.key, Optional.of(new Versioned(each, each.equals(newest)))));
                });
    }

    private long time(ObjectName name, String id) {
        return id.equals(ObjectVersion.NULL)
                ? VersionStack.find(meta, name, id)
                        .map(row -> ObjectVersion.of(row).time())
                        .orElse(Long.MAX_VALUE)
                : VersionStack.time(id);
    }

    /** Newest first. */
    public Stream<ObjectVersion> older(ObjectName name, long time) {
        return meta.all(new KeyRange(
                        Tables.version(name, time).successor(),
                        Tables.versions(name).end()))
                .map(ObjectVersion::of);
    }

    private static final class Walk<T> {
        private static final int PAGE_MAX = 256;

        private final MetaStore meta;
        private final String table;
        private final Query query;
        private final Function<KeyValue, Optional<T>> read;
        private final Deque<KeyValue> rows = new ArrayDeque<>();
        private KeyRange left;
        private int page = 1;

        /** @param behind the minimum suffix of the first row after the marker key */
        Walk(MetaStore meta, String table, Query query, String behind, Function<KeyValue, Optional<T>> read) {
            this.meta = meta;
            this.table = table;
            this.query = query;
            this.read = read;
            this.left = Tables.below(table + query.prefix.key());
            seek(query.commonPrefix(query.after).map(this::end).orElse(Bytes.utf8(table + query.after + behind)));
        }

        private Bytes end(String commonPrefix) {
            return Tables.below(table + commonPrefix).end();
        }

        private void seek(Bytes key) {
            left = key.compareTo(left.start()) > 0 ? new KeyRange(key, left.end()) : left;
        }

        Stream<Item<T>> stream() {
            return Stream.iterate(next(), Optional::isPresent, _ -> next()).map(Optional::orElseThrow);
        }

        private Optional<Item<T>> next() {
            while (!rows.isEmpty() || fill()) {
                KeyValue row = rows.remove();
                seek(row.key().successor());
                Optional<T> value = read.apply(row);
                if (value.isPresent()) {
                    return Optional.of(
                            item(row.key().toUtf8().substring(table.length()).split("\0", 2)[0], value));
                }
            }
            return Optional.empty();
        }

        private boolean fill() {
            page = Math.min(PAGE_MAX, 2 * page);
            return rows.addAll(meta.scan(left, page));
        }

        private Item<T> item(String key, Optional<T> value) {
            Optional<String> common = query.commonPrefix(key);
            if (common.isEmpty()) {
                return new Item<>(key, value);
            }
            seek(end(common.get()));
            rows.clear();
            page = 1;
            return new Item<>(common.get(), Optional.empty());
        }
    }
}
