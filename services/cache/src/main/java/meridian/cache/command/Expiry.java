package meridian.cache.command;

import meridian.cache.data.Keyspace;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;

/** Expiry arguments: relative or absolute, in seconds or milliseconds. */
enum Expiry {
    EX(1000, true),
    PX(1, true),
    EXAT(1000, false),
    PXAT(1, false);

    private final long unit;
    private final boolean relative;

    Expiry(long unit, boolean relative) {
        this.unit = unit;
        this.relative = relative;
    }

    /**
     * In milliseconds since 1970.
     *
     * @param value as it was given
     */
    long end(Call call, long value) {
        String problem = "ERR invalid expire time in '" + call.option(0) + "' command";
        long end;
        try {
            end = Math.addExact(
                    Math.multiplyExact(value, unit), relative ? call.cache().now() : 0);
        } catch (ArithmeticException _) {
            throw new CommandError(problem);
        }
        return end;
    }

    /** As above, for commands that take no time in the past. */
    long future(Call call, long value) {
        if (value <= 0) {
            throw new CommandError("ERR invalid expire time in '" + call.option(0) + "' command");
        }
        return Math.max(end(call, value), Keyspace.NEVER + 1);
    }
}
