package meridian.cache.engine;

import java.util.HexFormat;
import meridian.access.AccessCodec;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;

/**
 * A client's login as text, so that its router can open sessions on other shards. It is no credential: only nodes accept it.
 * Nodes of 1.0.0-rc1 send a user name in its place.
 */
public final class CallerText {
    private static final String PREFIX = "\0";

    private CallerText() {}

    public static String format(Caller caller) {
        ByteWriter out = new ByteWriter(64);
        AccessCodec.writeCaller(out, caller);
        return PREFIX + HexFormat.of().formatHex(out.toArray());
    }

    public static Caller parse(String text) {
        if (text.startsWith(PREFIX)) {
            return AccessCodec.readCaller(new ByteReader(HexFormat.of().parseHex(text, 1, text.length())));
        }
        return text.isEmpty() || text.equals("default") ? Caller.ANONYMOUS : new Caller.Certified(text);
    }
}
