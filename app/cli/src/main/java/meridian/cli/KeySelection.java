package meridian.cli;

import com.google.protobuf.ByteString;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.command.Text;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options that select a key or key range. */
final class KeySelection {
    private static final ByteString NO_END = ByteString.EMPTY;
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);

    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first one of a range.")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "The first key after the range.")
    private @Nullable String end;

    @Option(names = "--prefix", description = "All keys that start with KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "All keys from KEY on.")
    private boolean fromKey;

    /** The empty key is the smallest; the protocol encodes it as a zero byte, since empty keys are invalid. */
    ByteString start() {
        return key.isEmpty() && (prefix || fromKey) ? OPEN_END : Text.bytes(key);
    }

    ByteString end() {
        if (end != null) {
            return Text.bytes(end);
        }
        if (fromKey) {
            return OPEN_END;
        }
        return prefix ? endOfPrefix(Text.bytes(key)) : NO_END;
    }

    static ByteString endOfPrefix(ByteString prefix) {
        KeyRange range = KeyRange.prefix(Bytes.wrap(prefix.toByteArray()));
        return range.hasEnd() ? ByteString.copyFrom(range.end().array()) : OPEN_END;
    }
}
