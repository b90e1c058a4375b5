package meridian.store;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;

/**
 * Browses keys by folder, and the history of one key. Unlike a {@link RangeQuery} it counts nothing beyond what it
 * returns, so its cost does not depend on the data size. Without a leader it reads this node's state.
 */
public interface KeyBrowser {
    /** Longer values are omitted from lists. */
    int PREVIEW_BYTES_MAX = 4 << 10;

    CompletableFuture<Reply<Listing>> list(ListQuery sample);

    /** @param limit of versions, the newest first */
    CompletableFuture<Reply<History>> history(Bytes key, int limit);

    /**
     * @param prefix the common prefix of all keys
     * @param after where the previous page ended
     * @param delimiter ends a folder name; empty to list keys only
     */
    record ListQuery(Bytes prefix, Optional<Bytes> after, Optional<Byte> delimiter, int limit) {}

    /**
     * The limit applies to keys and folders together.
     *
     * @param folders full names, including the trailing delimiter
     * @param count of all keys with the prefix, unless there are too many
     * @param next the start of the next page, if any
     */
    record Listing(List<Entry> keys, List<Bytes> folders, OptionalLong count, Optional<Bytes> next) {
        public Listing {
            keys = List.copyOf(keys);
            folders = List.copyOf(folders);
        }
    }

    /**
     * @param keyValue without the value if that is long
     * @param size of the value
     */
    record Entry(KeyValue keyValue, int size) {}

    /** @param isWhole whether nothing was compacted or omitted */
    record History(List<Past> versions, boolean isWhole) {
        public History {
            versions = List.copyOf(versions);
        }
    }

    /** @param ended the revision that overwrote or deleted it; 0 for the current version */
    record Past(Entry entry, long ended) {}
}
