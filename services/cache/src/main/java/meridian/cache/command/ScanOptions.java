package meridian.cache.command;

import java.util.List;
import java.util.Locale;
import meridian.cache.data.Type;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Pattern;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** The options of the SCAN commands. */
final class ScanOptions {
    private static final int COUNT = 10;

    private final long cursor;
    private int count = COUNT;
    private byte @Nullable [] pattern;
    private @Nullable String type;
    private boolean onlyNames;

    private ScanOptions(long cursor) {
        this.cursor = cursor;
    }

    /** @param place of the cursor; options follow it */
    static ScanOptions read(Call call, int place) {
        long cursor;
        try {
            cursor = Long.parseUnsignedLong(call.text(place));
        } catch (NumberFormatException _) {
            throw new CommandError("ERR invalid cursor");
        }
        ScanOptions walk = new ScanOptions(cursor & 0xFFFF_FFFFL);
        for (int i = place + 1; i < call.count(); i++) {
            switch (call.option(i)) {
                case "count" -> {
                    walk.count = call.index(++i);
                    if (walk.count < 1) {
                        throw CommandError.syntax();
                    }
                }
                case "match" -> walk.pattern = call.word(++i);
                case "type" -> walk.type = call.option(++i).toLowerCase(Locale.ROOT);
                case "novalues" -> walk.onlyNames = true;
                default -> throw CommandError.syntax();
            }
        }
        return walk;
    }

    long cursor() {
        return cursor;
    }

    int count() {
        return count;
    }

    boolean isOnlyNames() {
        return onlyNames;
    }

    boolean wants(byte[] name) {
        return pattern == null || Pattern.matches(pattern, name);
    }

    boolean wants(Type each) {
        return type == null || type.equals(each.word());
    }

    void reply(Reply reply, long next, List<byte[]> found) {
        reply.array(2);
        reply.bulk(Long.toUnsignedString(next));
        reply.bulks(found);
    }
}
