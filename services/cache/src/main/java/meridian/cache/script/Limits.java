package meridian.cache.script;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import meridian.base.Machine;
import meridian.base.Ticker;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.LuaClosure;
import org.luaj.vm2.LuaDouble;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Varargs;
import org.luaj.vm2.lib.DebugLib;

/** The limits of one run of a script, and its call stack. LuaJ calls it before each instruction. */
final class Limits extends DebugLib {
    private static final long INSTRUCTIONS_MAX = 20_000_000;

    /** Processor time, so that a busy machine aborts no script. It bounds library functions and commands. */
    private static final Duration CPU_TIME_MAX = Duration.ofSeconds(2);

    /** Garbage counts too, so that the limit does not depend on the collector. */
    private static final long ALLOCATED_BYTES_MAX =
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 4);

    private static final int STRING_BYTES_MAX = 16 << 20;
    private static final int SOURCE_BYTES_MAX = 1 << 20;

    /** Low enough that a command never overflows the thread's stack in the middle of a change. */
    private static final int CALL_DEPTH_MAX = 200;

    private static final int STEPS_BETWEEN_CHECKS = 64;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Ticker TICKER = Machine.ticker();
    private static final ScopedValue<Limits> CURRENT = ScopedValue.newInstance();

    private final long allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
    private final long begin = TICKER.nanos();
    private final List<Frame> frames = new ArrayList<>();
    private long cpuNanosBefore = -1;
    private long instructions;
    private int steps;

    private static final class Frame {
        /** Null for a library function. */
        private final @Nullable Prototype code;

        private final LuaValue[] registers;
        private int instruction;

        private Frame(@Nullable Prototype code, LuaValue[] registers) {
            this.code = code;
            this.registers = registers;
        }
    }

    /** Aborts a script. It is an {@link Error}, so that {@code pcall} does not catch it. */
    static final class Exceeded extends Error {
        private static final long serialVersionUID = 1;

        Exceeded(String message) {
            super(message, null, false, false);
        }
    }

    /** Those of the script that this thread runs. */
    static Limits current() {
        return CURRENT.get();
    }

    void enforce(Runnable script) {
        ScopedValue.where(CURRENT, this).run(script);
    }

    /** The compiler cannot be interrupted. */
    static void requireShortSource(long length) {
        if (length > SOURCE_BYTES_MAX) {
            throw new LuaError("the source is too large: it may have 1 MiB");
        }
    }

    /** Call it before creating a string of this length. */
    void reserve(long length) {
        if (length > STRING_BYTES_MAX) {
            throw new LuaError("resulting string too large");
        }
        if (length > STEPS_BETWEEN_CHECKS) {
            requireMemory(length);
        }
    }

    /** Call it in each iteration of a loop that the script's data can make long. */
    void step() {
        if (++steps % STEPS_BETWEEN_CHECKS == 0) {
            check();
        }
    }

    void check() {
        requireMemory(0);
        if (instructions > INSTRUCTIONS_MAX) {
            throw new Exceeded("Script aborted after " + INSTRUCTIONS_MAX + " instructions");
        }
        // The CPU clock costs a system call, so most scripts never read it.
        long elapsed = TICKER.nanos() - begin;
        if (cpuNanosBefore < 0 && elapsed > CPU_TIME_MAX.toNanos() / 1_000) {
            cpuNanosBefore = THREADS.getCurrentThreadCpuTime();
        }
        if (elapsed > CPU_TIME_MAX.toNanos()
                && THREADS.getCurrentThreadCpuTime() - cpuNanosBefore > CPU_TIME_MAX.toNanos()) {
            throw new Exceeded("Script aborted after " + CPU_TIME_MAX.toSeconds() + " s of processor time");
        }
    }

    void requireMemory(long more) {
        if (THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore + more > ALLOCATED_BYTES_MAX) {
            throw new Exceeded("Script aborted: it allocated too much memory");
        }
    }

    /** The prefix of an error message, as {@code error} adds it. Level 1 is the function that runs. */
    String position(int level) {
        if (level < 1 || level > frames.size()) {
            return "";
        }
        Frame frame = frames.get(frames.size() - level);
        return frame.code == null ? "" : frame.code.shortsource() + ":" + frame.code.lineinfo[frame.instruction] + ": ";
    }

    @Override
    public void onInstruction(int instruction, Varargs values, int top) {
        Frame frame = frames.getLast();
        frame.instruction = instruction;
        int code = Objects.requireNonNull(frame.code).code[instruction];
        if (Lua.GET_OPCODE(code) == Lua.OP_CONCAT) {
            prepareConcatenation(frame.registers, Lua.GETARG_B(code), Lua.GETARG_C(code));
        }
        instructions++;
        step();
    }

    /** LuaJ would format a number with the precision of a float. The operands are temporary registers. */
    private void prepareConcatenation(LuaValue[] registers, int first, int last) {
        long length = 0;
        for (int i = first; i <= last; i++) {
            if (registers[i] instanceof LuaDouble) {
                registers[i] = Library.string(registers[i]);
            }
            length += registers[i] instanceof LuaString text ? text.length() : Long.BYTES;
        }
        reserve(length);
    }

    @Override
    public void onCall(LuaClosure closure, Varargs arguments, LuaValue[] registers) {
        push(new Frame(closure.p, registers));
    }

    /** For a library function that calls another function, which may be the same one again. */
    Varargs nestedCall(LuaValue function, Varargs arguments) {
        push(new Frame(null, LuaValue.NOVALS));
        try {
            return function.invoke(arguments);
        } finally {
            onReturn();
        }
    }

    private void push(Frame frame) {
        if (frames.size() == CALL_DEPTH_MAX) {
            throw new LuaError("stack overflow");
        }
        frames.add(frame);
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
