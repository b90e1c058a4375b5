package meridian.backup.repository;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import meridian.cluster.Residency;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * What a backup contains.
 *
 * @param fullMillis the time of the last full backup: it uses no data that was uploaded before that one
 * @param errors why components are missing
 * @param packs how many bytes of each pack it uses
 */
public record Manifest(
        int format,
        long fullMillis,
        long finishedMillis,
        long uploadedBytes,
        List<Item> items,
        List<String> errors,
        Map<Long, Long> packs) {
    static final int FORMAT = 3;

    /** Says that an item's records are at the destination of a region, because of this residency. */
    public record Elsewhere(String region, Residency residency) {}

    /**
     * @param root locates its records; empty if the item is not included
     * @param failed whether it should have been included
     */
    public record Item(
            String kind,
            String name,
            long asOfMillis,
            long bytes,
            String summary,
            String root,
            boolean failed,
            @Nullable Elsewhere elsewhere) {
        /** Returns its entry in the manifest of the main destination. */
        public Item at(Elsewhere place) {
            return new Item(
                    kind, name, asOfMillis, bytes, summary + "; stored in " + place.region, root, failed, place);
        }

        public String title() {
            return kind + " " + name;
        }

        private boolean isWellFormed() {
            return hasNoNull(Stream.of(kind, name, summary, root)) && (root.isEmpty() || ChunkRef.isValid(root));
        }
    }

    /** Whoever can write an unencrypted manifest can also give it a valid checksum. */
    boolean isWellFormed() {
        return hasNoNull(Stream.of(items, errors, packs))
                && hasNoNull(Stream.of(items, errors, packs.values()).flatMap(Collection::stream))
                && items.stream().allMatch(Item::isWellFormed);
    }

    private static boolean hasNoNull(Stream<?> values) {
        return values.allMatch(Objects::nonNull);
    }

    /** Returns the items whose records are at this destination. */
    public List<Item> stored() {
        return included().stream().filter(item -> item.elsewhere == null).toList();
    }

    /** Returns the items whose records are at this destination or at that of a region. */
    public List<Item> included() {
        return items.stream().filter(item -> !item.root.isEmpty()).toList();
    }

    public Item item(String kind, String name) {
        return included().stream()
                .filter(each -> each.kind.equals(kind) && each.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        NOT_FOUND, "The backup has no " + kind + " " + name + ": see meridian backup show."));
    }

    public long bytes() {
        return items.stream().mapToLong(Item::bytes).sum();
    }
}
