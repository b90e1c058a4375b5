package meridian.backup.repository;

import java.util.List;
import java.util.Map;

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
    static final int FORMAT = 2;

    /** @param root locates its records; empty if the item was excluded */
    public record Item(String kind, String name, long asOfMillis, long bytes, String summary, String root) {
        public String title() {
            return kind + " " + name;
        }
    }

    public List<Item> stored() {
        return items.stream().filter(item -> !item.root.isEmpty()).toList();
    }

    public long bytes() {
        return items.stream().mapToLong(Item::bytes).sum();
    }
}
