package meridian.files.chunk;

import java.util.HexFormat;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/** A unique id that is never reused. */
public record Uid(long high, long low) {
    public static final Uid NONE = new Uid(0, 0);

    public ByteWriter write(ByteWriter out) {
        return out.u64(high).u64(low);
    }

    public static Uid read(ByteReader in) {
        return new Uid(in.u64(), in.u64());
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
