package meridian.cache.engine;

import java.util.HexFormat;
import meridian.access.AccessCodec;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/** Converts a client's login to text, so that its router can open sessions on other shards. The text is no credential: only nodes accept it. */
public final class CallerText {

    private static final String NODE = "node";

    private CallerText() {}

    public static String format(Caller caller) {
        if (caller instanceof Caller.Node) {
            return NODE;
        }
        ByteWriter out = new ByteWriter(64);
        AccessCodec.writeCaller(out, caller);
        return HexFormat.of().formatHex(out.toArray());
    }

    public static Caller parse(String text) {
        return text.equals(NODE)
                ? Caller.NODE
                : AccessCodec.readCaller(new ByteReader(HexFormat.of().parseHex(text)));
    }
}
