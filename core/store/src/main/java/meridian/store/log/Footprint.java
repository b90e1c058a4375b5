package meridian.store.log;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.KeyRange;
import meridian.store.watch.KeyRanges;

/** The keys on which a transaction needs shared and exclusive locks. Never modified. */
public record Footprint(KeyRanges reads, KeyRanges writes) {
    public static final Footprint EVERYTHING = new Footprint(union(List.of()), union(List.of(KeyRange.ALL)));

    public boolean conflicts(Footprint other) {
        return writes.overlaps(other.writes) || writes.overlaps(other.reads) || reads.overlaps(other.writes);
    }

    public ByteWriter write(ByteWriter out) {
        Consumer<KeyRange> range = each -> TransactionCodec.writeRange(out, each);
        return out.list(reads.toList(), range).list(writes.toList(), range);
    }

    public static Footprint read(ByteReader in) {
        Supplier<KeyRange> range = () -> TransactionCodec.readRange(in);
        return new Footprint(union(in.list(range)), union(in.list(range)));
    }

    private static KeyRanges union(List<KeyRange> ranges) {
        KeyRanges union = new KeyRanges();
        ranges.forEach(union::add);
        return union;
    }
}
