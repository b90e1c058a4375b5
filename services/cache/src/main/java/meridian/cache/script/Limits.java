package meridian.cache.script;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Machine;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaFunction;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/** Ends a script that runs for too long, or makes too much of anything. Lua asks with each of its instructions. */
final class Limits extends DebugLib {
    private static final Duration TIME_MAX = Duration.ofSeconds(1);
    private static final int TEXT_MAX = 16 << 20;
    private static final int SOURCE_MAX = 1 << 20;
    private static final int INSTRUCTIONS_BETWEEN = 0x3F;

    /** A node whose memory is used up ends, so a script must not get near that. */
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    private final Ticker ticker = Machine.ticker();
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final List<Frame> frames = new ArrayList<>();
    private int instructions;
    private long begin;
    private long allocated;

    /** A function of the script that runs, or one of ours, which has no code. */
    private static final class Frame {
        private final int @Nullable [] code;
        private final LuaValue[] stack;

        private Frame(int @Nullable [] code, LuaValue[] stack) {
            this.code = code;
            this.stack = stack;
        }
    }

    /** No script can catch it. */
    static final class Exceeded extends Error {
        private static final long serialVersionUID = 1;

        Exceeded(String message) {
            super(message, null, false, false);
        }
    }

    void begin() {
        frames.clear();
        instructions = 0;
        begin = ticker.nanos();
        allocated = threads.getCurrentThreadAllocatedBytes();
    }

    static long length(LuaValue value) {
        return value instanceof LuaString text ? text.length() : Long.SIZE;
    }

    static void requireShort(long length) {
        if (length > TEXT_MAX) {
            throw new LuaError("resulting string too large");
        }
    }

    /** The compiler cannot be ended from outside. */
    static void requireShortSource(long length) {
        if (length > SOURCE_MAX) {
            throw new LuaError("the source is too large: it may have 1 MiB");
        }
    }

    /** The script is about to make a text of at most this length. */
    void text(long length) {
        requireShort(length);
        requireMemory(length);
    }

    private void requireMemory(long more) {
        if (threads.getCurrentThreadAllocatedBytes() - allocated + more > BYTES_MAX) {
            throw new Exceeded("the script needs too much memory");
        }
    }

    @Override
    public void onInstruction(int place, Varargs values, int top) {
        Frame frame = frames.getLast();
        if (frame.code != null && Lua.GET_OPCODE(frame.code[place]) == Lua.OP_CONCAT) {
            long length = 0;
            for (int i = Lua.GETARG_B(frame.code[place]); i <= Lua.GETARG_C(frame.code[place]); i++) {
                length += length(frame.stack[i]);
            }
            text(length);
        }
        if ((++instructions & INSTRUCTIONS_BETWEEN) == 0) {
            if (ticker.since(begin).compareTo(TIME_MAX) > 0) {
                throw new Exceeded("the script was ended after " + TIME_MAX.toSeconds() + " s");
            }
            requireMemory(0);
        }
    }

    @Override
    public void onCall(LuaFunction function) {
        frames.add(new Frame(null, new LuaValue[0]));
    }

    @Override
    public void onCall(LuaClosure closure, Varargs arguments, LuaValue[] stack) {
        frames.add(new Frame(closure.p.code, stack));
    }

    @Override
    public void onReturn() {
        frames.removeLast();
    }

    @Override
    public String traceback(int level) {
        return "";
    }
}
