package meridian.store.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.KeyBrowser;
import meridian.store.KeyBrowser.Entry;
import meridian.store.KeyBrowser.History;
import meridian.store.KeyBrowser.ListQuery;
import meridian.store.KeyBrowser.Listing;
import meridian.store.KeyBrowser.Past;
import meridian.store.SystemKeys;
import meridian.store.rocks.KeyCursor;
import meridian.store.rocks.Stored;
import meridian.store.rocks.Version;

/** Serves {@link KeyBrowser} requests. */
record KeyListing(Stored stored) {
    /** Counting more would take too long. */
    private static final int COUNT_MAX = 10_000;

    /** Of all values of one history together. */
    private static final int HISTORY_BYTES_MAX = 1 << 20;

    Listing list(ListQuery sample, KeyRange within) {
        KeyRange all = SystemKeys.hide(KeyRange.prefix(sample.prefix())).intersect(within);
        List<Entry> keys = new ArrayList<>();
        List<Bytes> folders = new ArrayList<>();
        Optional<Bytes> next = Optional.of(
                sample.after().filter(key -> key.compareTo(all.start()) > 0).orElse(all.start()));
        while (next.isPresent() && keys.size() + folders.size() < sample.limit()) {
            next = collect(sample, new KeyRange(next.get(), all.end()), keys, folders);
        }
        return new Listing(
                keys, folders, count(all), next.filter(start -> isAnythingIn(new KeyRange(start, all.end()))));
    }

    /** Skips the keys inside a folder. Returns the position to continue from, if any. */
    private Optional<Bytes> collect(ListQuery sample, KeyRange range, List<Entry> keys, List<Bytes> folders) {
        try (KeyCursor cursor = stored.latest(range)) {
            while (cursor.next()) {
                Bytes key = cursor.key();
                Optional<Bytes> folder = sample.delimiter()
                        .flatMap(sign -> folder(key, sample.prefix().length(), sign));
                if (folder.isPresent()) {
                    folders.add(folder.get());
                    return Optional.of(KeyRange.prefix(folder.get()).end());
                }
                keys.add(entry(cursor.version(), KeyBrowser.PREVIEW_BYTES_MAX));
                if (keys.size() + folders.size() == sample.limit()) {
                    return Optional.of(key.successor());
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<Bytes> folder(Bytes key, int from, byte delimiter) {
        for (int i = from; i < key.length(); i++) {
            if (key.at(i) == delimiter) {
                return Optional.of(Bytes.wrap(Arrays.copyOf(key.array(), i + 1)));
            }
        }
        return Optional.empty();
    }

    private boolean isAnythingIn(KeyRange range) {
        try (KeyCursor cursor = stored.latest(range)) {
            return cursor.next();
        }
    }

    private OptionalLong count(KeyRange range) {
        try (KeyCursor cursor = stored.latest(range)) {
            long count = 0;
            while (count <= COUNT_MAX && cursor.next()) {
                count++;
            }
            return count > COUNT_MAX ? OptionalLong.empty() : OptionalLong.of(count);
        }
    }

    private Entry entry(Version version, int valueMax) {
        return new Entry(
                version.valueLength() <= valueMax ? stored.whole(version) : version.keyValue(), version.valueLength());
    }

    /** @param compacted versions superseded before this revision are gone */
    History history(Bytes key, int limit, long compacted) {
        if (SystemKeys.ALL.contains(key)) {
            return new History(List.of(), true);
        }
        List<Past> versions = new ArrayList<>();
        int bytes = HISTORY_BYTES_MAX;
        Optional<Version> latest = stored.latest(key);
        if (latest.isPresent()) {
            versions.add(new Past(entry(latest.get(), bytes), 0));
            bytes -= latest.get().valueLength();
        }
        List<Version.Ended> ended = stored.ended(key, limit + 1).stream()
                .filter(each -> each.superseded() > compacted)
                .toList();
        for (Version.Ended each : ended.subList(0, Math.min(limit, ended.size()))) {
            versions.add(new Past(entry(each.version(), bytes), each.superseded()));
            bytes -= each.version().valueLength();
        }
        boolean isAnyForgotten = compacted > 0
                && (versions.isEmpty() || versions.getLast().entry().keyValue().createRevision() <= compacted);
        return new History(versions, ended.size() <= limit && !isAnyForgotten);
    }
}
