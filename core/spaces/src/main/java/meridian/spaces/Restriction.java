package meridian.spaces;

import java.util.List;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;

/**
 * Keeps a range of a space's keys in some regions. It is the catalogue's copy of a resource's residency.
 *
 * @param resource the id of the space itself, or of a resource whose content is in the range
 */
public record Restriction(ResourceId resource, KeyRange range, List<String> regions) {
    public Residency residency() {
        return Residency.in(regions);
    }

    public boolean covers(KeyRange keys) {
        return range.intersect(keys).equals(keys);
    }

    boolean overlaps(KeyRange keys) {
        return !range.intersect(keys).isEmpty();
    }

    /** Returns the keys at which shards must begin. */
    public Stream<Bytes> bounds() {
        return Stream.of(range.start(), range.end()).filter(key -> !key.isEmpty());
    }

    /** Returns whether the key is restricted content. No shard should begin there, since all nodes store the first keys of the shards. */
    public boolean protects(Bytes key) {
        return !regions.isEmpty() && range.contains(key) && !range.start().equals(key);
    }

    public void write(ByteWriter out) {
        out.text(resource.toString()).bytes(range.start()).bytes(range.end()).list(regions, out::text);
    }

    public static Restriction read(ByteReader in) {
        return new Restriction(ResourceId.parse(in.text()), new KeyRange(in.bytes(), in.bytes()), in.list(in::text));
    }
}
